//! One true cluster, described by subsets of the kinds of input. An answer that is more comforting than the truth must
//! name an assumption that is false there, and that bears on the answer.

use crate::tools::risk::truth::{Cluster, KINDS, MINIMUM, Settings, UNCLEAN};
use crate::tools::risk::{Folder, each, group};
use highwater_base::dice::seeds;
use highwater_base::test_size::sized;
use highwater_engine::search::Dice;
use serde_json::Value;

#[derive(Clone, Copy, PartialEq, Debug)]
enum Matter {
    Minimum,
    Elections,
    Acks,
    Release,
    Quorum,
}

/// The matters on which an assumption is false.
fn errs(cluster: &Cluster, assumption: &Value) -> Vec<Matter> {
    let inherited =
        |key| cluster.nodes.iter().map(move |it| cluster.value(&Settings::new(), it, key));
    let differs = |key| inherited(key).any(|it| it != inherited(key).next().unwrap());
    let is_dynamic = |key| {
        cluster
            .nodes
            .iter()
            .map(|it| &it.dynamic)
            .chain([&cluster.dynamic])
            .any(|it| it.contains_key(key))
    };
    let of_settings = |is_false: &dyn Fn(&'static str) -> bool| {
        vec![(Matter::Minimum, is_false(MINIMUM)), (Matter::Elections, is_false(UNCLEAN))]
    };
    let value = assumption["value"].as_str().unwrap();
    let all = match assumption["name"].as_str().unwrap() {
        "version" => vec![(Matter::Release, value != cluster.version)],
        "eligible.leader.replicas.version" => {
            vec![(Matter::Release, (value == "1") != cluster.has_elr)]
        }
        "acks" => vec![(Matter::Acks, cluster.topics.iter().any(|it| !it.acks_all))],
        MINIMUM => vec![(Matter::Minimum, inherited(MINIMUM).any(|it| it > Some(1)))],
        UNCLEAN => vec![(Matter::Elections, inherited(UNCLEAN).any(|it| it == Some(1)))],
        "all brokers" | "the listed Configs" => of_settings(&differs),
        "the topics" => {
            of_settings(&|key| cluster.topics.iter().any(|it| it.own.contains_key(key)))
        }
        "the files" => of_settings(&is_dynamic),
        // It is looked at only if the quorum is lost.
        "the controllers" => vec![(Matter::Quorum, true)],
        "the running controllers" => {
            vec![(Matter::Quorum, cluster.voters().any(|it| it.is_behind))]
        }
        _ => Vec::new(),
    };
    all.into_iter().filter_map(|(matter, is_false)| is_false.then_some(matter)).collect()
}

/// The claims of a report that are too good, each with the matters that could explain it.
fn comforts(cluster: &Cluster, report: &Value, stop: u32) -> Vec<(String, &'static [Matter])> {
    let mut all: Vec<(String, &[Matter])> = Vec::new();
    for topic in &cluster.topics {
        for (number, partition) in topic.partitions.iter().enumerate() {
            let name = format!("{}-{number}", topic.name);
            let group = group(report, &name);
            let minimum = (group["min_insync_replicas"].as_u64().unwrap() as usize)
                .min(partition.replicas.len());
            let claims: [(_, _, &[Matter]); 3] = [
                (minimum > cluster.minimums(topic, partition)[0], "minimum", &[Matter::Minimum]),
                (
                    group["unclean_elections"] == false && cluster.elects_uncleanly(topic),
                    "elections",
                    &[Matter::Elections, Matter::Release],
                ),
                (group["acks"] == "all" && !topic.acks_all, "acks", &[Matter::Acks]),
            ];
            all.extend(
                claims
                    .into_iter()
                    .filter(|it| it.0)
                    .map(|(_, claim, why)| (format!("{claim} of {name}"), why)),
            );
        }
    }
    if report["eligible_leader_replicas"] == true && !cluster.has_elr {
        all.push(("eligible replicas".into(), &[Matter::Release]));
    }
    let in_rack =
        |rack| cluster.nodes.iter().filter(|it| it.rack == rack).map(|it| it.id).collect();
    let questions: [(_, _, Vec<Vec<u32>>); 3] = [
        ("the stop", &report["stop"]["safe"], vec![vec![]]),
        (
            "a crash",
            &report["requirements"][0]["met"],
            cluster.brokers().map(|it| vec![it.id]).collect(),
        ),
        ("a rack", &report["requirements"][1]["met"], ['a', 'b', 'c'].map(in_rack).into()),
    ];
    for (question, _, failures) in questions.into_iter().filter(|it| *it.1 == true) {
        for mut down in failures {
            down.push(stop);
            let helps =
                cluster.voters().filter(|it| it.is_up && !it.is_behind && !down.contains(&it.id));
            if helps.count() < 2 {
                all.push((format!("the quorum after {question}"), &[Matter::Quorum]));
            }
            let refuses = cluster.partitions().any(|(topic, it)| {
                let is_hit = question != "the stop"
                    || it.isr.contains(&stop) && cluster.node(it.isr[0]).is_up;
                let may_take_over = |id: &u32| {
                    !it.isr.contains(id) && cluster.node(*id).is_up && !down.contains(id)
                };
                // A replica outside the ISR may be elected, or return to it.
                is_hit
                    && !cluster.serves(topic, it, &down)[0]
                    && !it.replicas.iter().any(may_take_over)
            });
            if refuses {
                all.push((format!("writes after {question}"), &[Matter::Minimum, Matter::Release]));
            }
        }
    }
    all
}

#[test]
fn no_answer_comforts_without_naming_its_false_assumption() {
    let (mut explained, mut safe) = (0, 0);
    for seed in seeds(sized(30, 60)) {
        let (folder, mut dice) = (Folder::new(), Dice::new(seed, 1));
        let cluster = Cluster::draw(&mut dice);
        let (files, stop) =
            (cluster.describe(&folder), 1 + dice.below(cluster.brokers().count() as u32));
        // Each seed begins elsewhere, so at full size every subset is tried with several clusters.
        let stride = sized(67, 13) as usize;
        for subset in (seed as usize % stride..2 << KINDS.len()).step_by(stride) {
            let mut kinds = vec![if subset >> KINDS.len() == 0 { "topics" } else { "kcat" }];
            kinds.extend(
                (0..KINDS.len()).filter(|bit| subset >> bit & 1 == 1).map(|bit| KINDS[bit]),
            );
            let has_racks = kinds.contains(&"endpoints") || kinds.contains(&"brokers");
            let writes = if has_racks { "crash,rack-power-loss" } else { "crash" };
            let options =
                format!("{} --stop {stop} --require-writes {writes} --failures 1", files(&kinds));
            // Only some inputs show an empty broker.
            let Some(report) = folder.any_verdict(&options) else { continue };
            let errors: Vec<_> =
                each(&report["assumed"]).flat_map(|it| errs(&cluster, it)).collect();
            safe += usize::from(report["stop"]["safe"] == true);
            for (claim, matters) in comforts(&cluster, &report, stop) {
                assert!(
                    matters.iter().any(|it| errors.contains(it)),
                    "seed {seed}: {claim} is too good with {options}\nassumed {}\n{cluster:?}",
                    report["assumed"]
                );
                explained += 1;
            }
        }
    }
    assert!(explained > 20 && safe > 20, "{explained} {safe}");
}
