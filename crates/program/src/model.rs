//! Makes the model that a program has described.

use crate::config::{self, Config};
use crate::form::Form;
use crate::hello::{Calls, Claim, Hello, Role, Setting};
use crate::json::Text;
use crate::node::{Disk, Remote};
use crate::program::{Question, program};
use crate::reply::feature;
use crate::requests::Cause;
use highwater_base::panics::caught;
use highwater_base::text::lasting;
use highwater_engine::model::{Checked, Model};
use highwater_engine::symmetry::digest;
use highwater_nodes::{Action, Fault, HintedCall as Call, Hosted, Level, Limit, Nodes, Value};

pub(crate) fn of(hello: &Hello) -> Result<Nodes<Remote>, String> {
    check(hello)?;
    let mut model = Nodes::new(hello.nodes, Config::usual());
    if hello.controller.is_some() {
        model = model.with_controller::<Remote>();
    }
    model = hello.claims().iter().copied().fold(model, claiming);
    if hello.claims().contains(&Claim::CommittedReads) {
        model = model.reading_only_committed();
    }
    if hello.warm_start {
        model = model.with_warm_start();
    }
    model = hello.fewest_nodes.into_iter().fold(model, Nodes::with_sizes_from);
    model = hello.recovery_ticks.into_iter().fold(model, Nodes::with_recovery_ticks);
    model = hello.longest_timeout.into_iter().fold(model, Nodes::with_longest_timeout);
    if let Some(ticks) = hello.latency {
        let ticks = u16::try_from(ticks).ok().filter(|&it| it > 0);
        model = model.with_latency(ticks.ok_or("latency: give 1 to 65535 ticks")?);
    }
    if let Some([steps, messages]) = hello.recovery_budget {
        model = model.with_recovery_budget(steps, messages);
    }
    if let Some([settle, answer]) = hello.responsive_within {
        model = model.responsive_within(settle, answer);
    }
    if let Some(files) = hello.files {
        model = model.with_files(files.map(|it| it.0), |disk| &mut disk.0[1]);
    }
    if let Some(nodes) = &hello.serving_while_down {
        let number = nodes.as_u64().and_then(|it| it.try_into().ok()).map(Limit::AtMost);
        let limit = number.or((nodes == "minority").then_some(Limit::Minority));
        model = model.serving_while_down(
            limit.ok_or("serving_while_down: give a number of nodes, or \"minority\"")?,
        );
    }
    for (name, reason) in &hello.except {
        let unknown =
            |_| format!("except: there is no invariant {name:?}; `list invariants` names them");
        model = caught(|| model.except(name, reason.0)).map_err(unknown)?;
    }
    for option in hello.options.iter().filter(|it| !it.values.is_empty()) {
        model = caught(|| model.varying(option.name.0, option.values.clone()))?;
    }
    let mut hosted = Hosted::default();
    hosted.roles =
        [Some(&hello.replica), hello.controller.as_ref()].map(|it| it.map_or_default(role));
    (hosted.reports_state, hosted.seeds) = (program().form != Form::Instance, hello.seeds);
    hosted.can_report_state = hello.reports_state;
    hosted.can_rebuild = program().can_rebuild();
    hosted.is_zero_ambiguous = hello.omits_zero_epoch;
    hosted.draws.clone_from(&hello.draws);
    hosted.lengths = hello.steps.map(|[min, max]| min..=max);
    hosted.epoch = hello.epoch.map(|it| it.0);
    hosted.controller_epoch = hello.controller_epoch.map(|it| it.0);
    hosted.wording = wording(&hello.calls).leak();
    hosted.keeps_rules = !hello.reports_state && !hello.rereads_config;
    hosted.features = Some(Remote::features);
    hosted.has_few_cases = hello.few_cases;
    hosted.doubt = Some(|| program().doubt());
    hosted.counts_from_zero = hello.counts_from_zero;
    hosted.situations = hello.situations.iter().map(|it| (feature(it.0), it.0)).collect();
    hosted.invariants = hello.invariants.iter().map(|it| (it.name.0, it.help.0)).collect();
    let refused = hello.refused_faults.iter();
    hosted.refused_faults = refused.map(|(name, why)| (lasting(name.clone()), why.0)).collect();
    hosted.untested_faults = hello.untested_faults.iter().map(|it| it.0).collect();
    hosted.clone().describe(&mut model);
    if hello.claims.is_some() && model.properties().is_empty() {
        // Nodes that show a log have forgotten its claim. A failing start is left for the command to report.
        let _ = caught(|| model.start(0));
        hosted.only_assertions = !Remote::has_unchecked_logs();
        hosted.describe(&mut model);
    }
    let mut names = std::collections::BTreeSet::new();
    if let Some(twice) = model.properties().iter().find(|it| !names.insert(it.name())) {
        return Err(format!("invariants: the name {} is taken", twice.name()));
    }
    if let Some(faults) = &hello.faults {
        for parameter in model.parameters().iter().filter(|it| it.name() == "faults") {
            parameter.set_text(&mut model, faults).map_err(|why| format!("faults: {why}"))?;
        }
    }
    Hosted::declare_faults(&mut model, hello.faults.as_deref().unwrap_or_default());
    for (claim, fault) in
        [(Claim::LossesInTurn, Fault::LossesInTurn), (Claim::ClockResets, Fault::ClockReset)]
    {
        if hello.claims().contains(&claim) {
            model = model.surviving(fault, Limit::All);
        }
    }
    for draw in &hello.draws {
        Hosted::drawn(&model, draw).map_err(|why| format!("draws: {why}"))?;
    }
    Ok(model)
}

fn check(hello: &Hello) -> Result<(), String> {
    let claims = |claim| hello.claims().contains(&claim);
    let actions = hello.controller.iter().chain([&hello.replica]).flat_map(|role| &role.actions);
    let is_option = |name| hello.options.iter().any(|it| it.name == name);
    let reported = Hosted::reported_faults();
    let demands = [
        (
            hello.options.iter().filter(|it| !it.values.is_empty()).count() <= 2000,
            "options: give `values` to at most 2,000",
        ),
        (
            !hello.warm_start || !hello.claims().is_empty(),
            "warm_start: it needs a claim with clients",
        ),
        (
            hello.options.iter().all(|it| it.values.len() <= 1_000_000),
            "options: give each at most 1,000,000 `values`",
        ),
        (hello.invariants.len() <= 32, "invariants: give at most 32"),
        (
            hello.situations.len() <= 64 && hello.situations.iter().all(|it| !it.0.contains('.')),
            "situations: give at most 64, without a dot in their names",
        ),
        (
            hello.untested_faults.iter().all(|it| reported.contains(&it.0)),
            &format!("untested_faults: give any of {}", reported.join(", ")),
        ),
        ((1..=8).contains(&hello.nodes), "nodes: give 1 to 8"),
        (
            hello.fewest_nodes.is_none_or(|it| (1..=hello.nodes).contains(&it)),
            "fewest_nodes: give 1 to `nodes`",
        ),
        (
            hello.steps.is_none_or(|[min, max]| 0 < min && min <= max && max <= 100_000),
            "steps: give a minimum and a maximum from 1 to 100,000",
        ),
        (
            hello.controller.is_some() || !claims(Claim::Electable),
            "claims: `electable` needs a controller",
        ),
        (
            hello.controller.is_some() || !claims(Claim::Assignment),
            "claims: `assignment` needs a controller",
        ),
        (
            claims(Claim::Assignment) || !claims(Claim::Fencing),
            "claims: `fencing` needs a controller with the claim `assignment`",
        ),
        (
            claims(Claim::Fencing) || hello.controller_epoch.is_none(),
            "controller_epoch: it needs the claim `fencing`",
        ),
        (
            claims(Claim::LeaderReads)
                || claims(Claim::LocalReads)
                || !claims(Claim::CommittedReads),
            "claims: `committed-reads` needs `leader-reads` or `local-reads`",
        ),
        (
            hello.clock_drift.is_some() || !claims(Claim::ClockResets),
            "claims: `clock-resets` needs `clock_drift`",
        ),
        (
            hello.seeds == 0 || !hello.reports_state,
            "seeds: nodes that report their state use `choose` instead",
        ),
        (
            !hello.omits_zero_epoch || !hello.reports_state,
            "omits_zero_epoch: nodes that report their state must give epoch 0",
        ),
        (
            hello.files.is_none_or(|[one, other]| one != other),
            "files: the two need different names",
        ),
        (
            hello.files.is_none() || !claims(Claim::TornWrites) && !claims(Claim::Corruption),
            "files: only a disk with one file can be damaged",
        ),
        (
            hello.draws.iter().flatten().all(|(name, _)| {
                ["faults", "copies"].contains(&&**name)
                    || name == "nodes" && hello.fewest_nodes.is_none()
                    || hello.options.iter().any(|it| it.name.0 == name)
            }),
            "draws: name only options, faults, copies, and nodes unless `fewest_nodes` is given",
        ),
        (actions.filter_map(|it| it.needs).all(is_option), "actions: `needs` must name an option"),
        (
            !hello.rules.iter().any(|it| is_option(it.name)),
            "rules: a rule has the name of an option",
        ),
    ];
    if let Some(&(_, why)) = demands.iter().find(|(holds, _)| !holds) {
        return Err(why.into());
    }
    hello.options.iter().try_for_each(check_values)
}

fn check_values(option: &Setting) -> Result<(), String> {
    let name = option.name.0;
    config::check(option, &option.default)
        .map_err(|why| format!("the default of {name}: {why}"))?;
    for value in &option.values {
        if option.default.is_string() && !value.is_string() {
            return Err(format!("the values of {name}: {value} is no text, as the default is"));
        }
        config::check(option, value).map_err(|why| format!("the values of {name}: {why}"))?;
    }
    Ok(())
}

fn claiming(model: Nodes<Remote>, claim: Claim) -> Nodes<Remote> {
    match claim {
        Claim::Clients => model.with_clients(),
        Claim::Linearizable => model.linearizable(),
        Claim::Log | Claim::LossesInTurn => model.with_log_invariants(),
        Claim::AppliedValues => model.with_state_machine(<[Value]>::to_vec),
        Claim::Electable => model.with_electable::<Remote>(),
        Claim::Assignment => model.with_assignment::<Remote>(),
        Claim::Fencing => model.with_fencing::<Remote>(),
        Claim::RefusingBelowMinInsync => model.refusing_below_min_insync(),
        Claim::CatchingUpWithoutWrites => model.catching_up_without_writes(),
        Claim::WithoutReads => model.without_reads(),
        Claim::LeaderWrites => model.with_leader_writes(),
        Claim::LeaderReads => model.with_reads_at(Level::Leader),
        Claim::LocalReads => model.with_reads_at(Level::Local),
        Claim::ServingUnderLoad => model.serving_under_load(),
        Claim::FailingOver => model.failing_over(),
        Claim::Responsive => model.responsive(),
        Claim::AnsweringEveryRequest => model.answering_every_request(),
        Claim::SurvivingOneWayFaults => model.surviving_one_way_faults(),
        Claim::SurvivingSlowFollowers => model.surviving_slow_followers(),
        Claim::SurvivingGrayFailures => model.surviving_gray_failures(),
        // These must follow the reads, and the list of faults.
        Claim::CommittedReads | Claim::ClockResets => model,
        Claim::TornWrites => model.with_torn_writes(Limit::All, |before, disk| {
            damaged(&format!(
                r#""op":"tear","before":{},"disk":{disk}"#,
                before.cloned().unwrap_or_default()
            ))
        }),
        Claim::Corruption => model.with_corruption(Limit::Minority, |disk| {
            damaged(&format!(r#""op":"corrupt","disk":{disk}"#))
        }),
    }
}

fn damaged(step: &str) -> Vec<Disk> {
    let question = Question {
        key: digest(&step),
        step: &step,
        has_instance: false,
        before: None,
        cause: Cause::Other,
        flaw: &|_| None,
    };
    program().step(question, |_| {}).disks.iter().map(|it| Disk([Some(it.clone()), None])).collect()
}

fn role(role: &Role) -> (&'static [Action], bool) {
    let actions = role.actions.iter().map(|it| {
        if it.with_peer { Action::WithPeer(it.name.0) } else { Action::Alone(it.name.0) }
    });
    (actions.collect::<Vec<_>>().leak(), role.chooses)
}

/// Maps each Rust call that hints mention to its equivalent in the program's library, or in the protocol.
fn wording(calls: &Calls) -> Vec<(Call, &'static str)> {
    let or = |call: Option<Text>, field| call.map_or(field, |it| it.0);
    let except =
        |name| lasting(or(calls.except, r#""except": {"NAME": reason}"#).replace("NAME", name));
    let [option_values, reliable_controller, without_epochs] = of_library(calls);
    vec![
        (Call::WITHOUT_READS, r#"add the claim "without-reads""#),
        (Call::SERVING_UNDER_LOAD, r#""serving-under-load""#),
        (Call::FAILING_OVER, r#""failing-over""#),
        (Call::RESPONSIVE, r#""responsive""#),
        (Call::ANSWERING_EVERY_REQUEST, r#""answering-every-request""#),
        (Call::SURVIVING_ONE_WAY_FAULTS, r#""surviving-one-way-faults""#),
        (Call::SURVIVING_SLOW_FOLLOWERS, r#""surviving-slow-followers""#),
        (Call::SURVIVING_GRAY_FAILURES, r#""surviving-gray-failures""#),
        (Call::LATENCY, "`latency`"),
        (Call::VARYING, "the option's `values`"),
        (Call::OPTION_VALUES, option_values),
        (Call::ELECTABLE, "`electable`"),
        (Call::REFUSING_BELOW_MIN_INSYNC, r#""refusing-below-min-insync""#),
        (Call::LOSSES_IN_TURN, r#""losses-in-turn""#),
        (Call::CLOCK_RESET, r#""clock-resets""#),
        (Call::WITH_FENCING, "`Fencing`, or the claim `fencing`"),
        (Call::LEADING, "`leads` in its log"),
        (Call::WITH_STATE_MACHINE, r#"`applied` needs the claim "applied-values""#),
        (Call::NO_LOG, or(calls.no_log, r#""log": null"#)),
        (Call::IS_RECOVERING, or(calls.recovering, "view.recovering")),
        (Call::WITH_TORN_WRITES, or(calls.tear, r#""claims": ["torn-writes"]"#)),
        (Call::WITH_CORRUPTION, or(calls.corrupt, r#""claims": ["corruption"]"#)),
        (Call::EXCEPT_EPOCH_ORDER, except("epoch-order")),
        (Call::EXCEPT_CATCH_UP, except("catch-up")),
        (Call::EXCEPT_HW_WITHOUT_WRITES, except("hw-without-writes")),
        (Call::EXCEPT_BROKEN_LINKS, except("broken-links")),
        (Call::EXCEPT_DEAF_LEADERS, except("deaf-leaders")),
        (Call::EXCEPT_HUNG_DISKS, except("hung-disks")),
        (Call::EXCEPT_AGREEMENT_AT_REST, except("agreement-at-rest")),
        (Call::EXCEPT_LATE_EFFECTS, except("late-effects")),
        (Call::WITHOUT_EPOCHS, without_epochs),
        (Call::WITH_QUORUM, "`quorum` in its log"),
        (Call::EXCEPT_LOADS, except("loads")),
        (Call::RELIABLE_CONTROLLER, reliable_controller),
        (Call::LONGEST_TIMEOUT, "longest_timeout"),
        (Call::RESPONSIVE_WITHIN, "responsive_within"),
        (Call::EXCEPT_FOLLOWER_HW, except("follower-hw")),
    ]
}

/// How the program's library declares the values of an option, if that is known, a reliable controller, and
/// entries without epochs. Our libraries cannot say that in `calls`, because earlier releases would refuse the fields.
/// So another of their calls tells them apart.
fn of_library(calls: &Calls) -> [&'static str; 3] {
    match calls.recovering.map(|it| it.0) {
        Some("Node.is_recovering") => {
            ["Option(..., values=[...])", r#"faults="-controller""#, "give `None` for each"]
        }
        Some("View.Recovering") => {
            ["Number{...}.Values(...)", r#"Faults: "-controller""#, "set `Log.WithoutEpochs`"]
        }
        _ => ["", r#""faults": "-controller""#, "give `null` for each"],
    }
}
