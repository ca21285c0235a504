use super::*;
use crate::progress::driver::{RequestKind, Requests, Sent};
use crate::progress::judge::Replicas;
use crate::world::clients::Clients;
use crate::{LogView, Request, Value};

const LEADER: Id = Id::new(0);
const FOLLOWER: Id = Id::new(1);
const REFUSED: Failure = Failure::Refused(RequestKind::WRITE);

fn no_exemption() -> Circumstances {
    Circumstances {
        has_quorum: true,
        candidate: Candidate::Healthy,
        has_lost_one_of_whole: false,
        answers_below_minimum: false,
        damaged: Set::new(),
        absent: Set::new(),
    }
}

fn no_requests() -> Requests {
    Requests::new(&Clients::default())
}

fn silence() -> Failure {
    Failure::Forgotten(Request::Write(Value::new(0)), FOLLOWER)
}

/// A leader with 100 committed entries, and a follower with the first ones. The longest timeout is 10 ticks.
fn healthy(now: u64, followed: usize, isr: &[Id]) -> HealthyNodes {
    let log = |end| LogView::new(1, Value::all(end).map(|it| (1, it)), end);
    let leader = log(100).leading(true).with_isr(isr.iter().copied(), 1);
    HealthyNodes {
        now,
        bounds: Bounds::new(None, 10, 100),
        replicas: Replicas::with_logs([leader, log(followed)]),
        serving: [LEADER, FOLLOWER].into(),
        must_catch_up: true,
        must_learn_hw_without_writes: true,
    }
}

#[test]
fn a_failure_is_a_violation_unless_it_is_exempt() {
    assert_eq!(verdict(&Observation::Failed(REFUSED, no_exemption())), Verdict::Violated(REFUSED));
    let small = Circumstances { has_quorum: false, ..no_exemption() };
    assert_eq!(
        verdict(&Observation::Failed(REFUSED, small)),
        Verdict::NotJudged(Reason::TooFewHealthy)
    );
}

#[test]
fn only_a_violation_overrides_a_suspected_stall() {
    let inconclusive = Some(Reason::SuspectedStall);
    for later in [Verdict::Held, Verdict::NotJudged(Reason::TooFewHealthy)] {
        assert_eq!(later.despite(inconclusive), Verdict::NotJudged(Reason::SuspectedStall));
    }
    assert_eq!(Verdict::Violated(REFUSED).despite(inconclusive), Verdict::Violated(REFUSED));
}

#[test]
fn too_few_nodes_must_answer_if_the_model_claims_that() {
    let small = Circumstances { has_quorum: false, answers_below_minimum: true, ..no_exemption() };
    assert_eq!(exemption(silence(), small), None);
    assert_eq!(exemption(REFUSED, small), Some(Reason::TooFewHealthy));
}

#[test]
fn only_earlier_faults_excuse_the_lack_of_a_candidate() {
    let leaderless = Circumstances { candidate: Candidate::Nobody, ..no_exemption() };
    assert_eq!(exemption(REFUSED, leaderless), Some(Reason::TooFewHealthy));
    assert_eq!(
        exemption(REFUSED, Circumstances { has_lost_one_of_whole: true, ..leaderless }),
        None
    );
    let deaf = Circumstances { candidate: Candidate::OneWay, ..no_exemption() };
    assert_eq!(exemption(REFUSED, deaf), Some(Reason::OneWayLeader));
}

#[test]
fn a_damaged_node_is_exempt_only_while_a_node_is_absent() {
    let damaged = Circumstances { damaged: [FOLLOWER].into(), ..no_exemption() };
    assert_eq!(exemption(silence(), damaged), None);
    let alone = Circumstances { absent: [Id::new(2)].into(), ..damaged };
    assert_eq!(exemption(silence(), alone), Some(Reason::Damaged));
    assert_eq!(exemption(Failure::Lags(LEADER), alone), None);
}

/// The tick and the result with which a final window ends, while new writes succeed.
fn end_of_window(
    requests: &Requests,
    healthy: impl Fn(u64) -> HealthyNodes,
) -> (u64, Result<bool, Failure>) {
    let mut window = Window::new(0, true);
    let mut results = (1..1000).map(|now| {
        let served =
            Attempts { kind: RequestKind::WRITE, since: now, refusals: 0, served: Some(now) };
        (now, window.judge(&healthy(now), requests, [served].into_iter()))
    });
    results.find(|(_, result)| *result != Ok(false)).unwrap()
}

#[test]
fn a_window_needs_three_timeouts_with_the_whole_isr() {
    let in_sync = |ticks: std::ops::Range<u64>| {
        let isr = |now| if ticks.contains(&now) { &[LEADER, FOLLOWER][..] } else { &[LEADER] };
        end_of_window(&no_requests(), |now| healthy(now, 100, isr(now)))
    };
    assert_eq!(in_sync(5..1000), (35, Ok(true)));
    assert_eq!(in_sync(5..35), (35, Err(Failure::LeavesIsr(FOLLOWER))));
    assert_eq!(in_sync(42..1000), (41, Err(Failure::StaysOut(FOLLOWER))));
}

#[test]
fn an_accepted_request_must_not_starve() {
    let write = Request::Write(Value::new(0));
    let sent = Sent { client: Some(0), ..Sent::new(write, None, LEADER, 1) };
    let mut requests = no_requests();
    requests.add(sent);
    let ended = end_of_window(&requests, |now| healthy(now, 100, &[LEADER, FOLLOWER]));
    assert_eq!(ended, (41, Err(Failure::Unanswered(sent))));
}

#[test]
fn the_time_to_settle_stands_still_only_while_a_repair_advances() {
    let settled_at = |followed: fn(u64) -> u64, forecast| {
        let mut settling = Settling::new(0, 100);
        (1..10_000).find(|&now| {
            let healthy = healthy(now, followed(now).min(100) as usize, &[LEADER]);
            settling.pass(1, &healthy);
            if settling.needs_forecast(&healthy) {
                settling.grant(forecast);
            }
            settling.is_over(&healthy)
        })
    };
    assert_eq!(settled_at(|_| 100, None), Some(80));
    assert_eq!(settled_at(|_| 7, None), Some(1 + 80));
    assert_eq!(settled_at(|now| now / 5, None), Some(499 + 80));
    assert_eq!(settled_at(|now| if now < 300 { 7 } else { 100 }, Some(219)), Some(299 + 80));
}
