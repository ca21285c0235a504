//! A table of the guarantees of each protocol under each kind of fault, with a run for every "no".

use crate::family::agreement::first_disagreement;
use crate::family::generate::{Ask, Trouble};
use crate::family::observations::{Contender, Seen};
use crate::family::odds::{Odds, run_of};
use crate::family::protocol::{Protocol, Setup};
use crate::family::report::Report;
use crate::family::runner::share;
use highwater_base::text::table;
use highwater_cli::lab::interrupt;
use serde_json::{Map, json};

/// A guarantee that a protocol may break.
struct Promise {
    words: &'static str,
    /// How often it was broken, and how often it was tested.
    broken: fn(&Odds) -> (u64, u64),
    is_broken: fn(&Seen) -> bool,
}

const HOW_TO_READ: &str = "yes: always held; no: how often it failed; → yes: always held with the fixes of \
 `hardened`; -: such reads are not offered";

const PROMISES: [Promise; 4] = [
    Promise {
        words: "an accepted write stays",
        broken: |odds| (odds.count(|seen| seen.lost).0, odds.count(|seen| seen.accepted).0),
        is_broken: |seen| seen.lost,
    },
    reads::<0>("LOCAL reads are fresh"),
    reads::<1>("LEADER reads are fresh"),
    reads::<2>("LINEARIZABLE reads are fresh"),
];

const fn reads<const LEVEL: usize>(words: &'static str) -> Promise {
    Promise {
        words,
        broken: |odds| (odds.reads(LEVEL).1, odds.reads(LEVEL).0),
        is_broken: |seen| seen.reads[LEVEL].1 > 0,
    }
}

/// Compares all protocols under each kind of fault, with this number of generated runs each.
pub(super) fn compare(protocols: &[&'static Protocol], seed: u64, runs: u64) -> Report {
    let go_on = || !interrupt::is_requested();
    let mut report = Report { title: "Guarantees of each protocol".into(), ..Report::default() };
    let contenders = Contender::all_of(protocols);
    let head = |names: Vec<String>| [vec!["if there are".into(), "then".into()], names].concat();
    let names = contenders.iter().map(|contender| contender.name()).collect();
    report.body = format!("<table><tr><th>{}</th></tr>", head(names).join("</th><th>"));
    let mut lines = vec![head(protocols.iter().map(|protocol| protocol.name.into()).collect())];
    let mut rows = Vec::new();
    let classes = std::iter::once(None).chain(Trouble::ALL.map(Some));
    for class in classes {
        let troubles: Vec<_> = class.into_iter().collect();
        let fault_class = class.map_or("no faults", Trouble::in_words);
        let odds: Vec<_> = contenders
            .iter()
            .map(|&contender| Odds::of(contender, &troubles, seed, runs, &go_on))
            .collect();
        for promise in &PROMISES {
            let mut row = vec![fault_class.to_owned(), promise.words.to_owned()];
            report.body.push_str(&format!("<tr><td>{fault_class}</td><td>{}</td>", promise.words));
            let (mut answers, mut short) = (Map::new(), Vec::new());
            for (&contender, odds) in contenders.iter().zip(&odds) {
                let ((broken, asked), (_, first)) =
                    ((promise.broken)(odds), odds.count(promise.is_broken));
                let answer = match first {
                    _ if asked == 0 => "not offered".to_owned(),
                    None => format!("yes, {asked} times"),
                    Some(_) => format!("no, failed in {}", share(broken, asked)),
                };
                let link = first.map(|index| {
                    let (setup, asks) = run_of(seed, index, &troubles);
                    let page = format!("{fault_class}-{}-{}.html", promise.words, contender.name())
                        .replace(' ', "-");
                    let title = format!(
                        "{}: not so: {}; with {fault_class}",
                        contender.name(),
                        promise.words
                    );
                    let asks = shortened(contender, &setup, asks, promise.is_broken);
                    report.pictures.push((page.clone(), contender.picture(&setup, &asks, title)));
                    page
                });
                report.body.push_str(&match &link {
                    Some(page) => format!("<td><a href=\"{page}\">{answer}</a></td>"),
                    None => format!("<td>{answer}</td>"),
                });
                let json = json!({"broken": broken, "asked": asked, "first": first, "page": link});
                answers.insert(contender.name(), json);
                short.push(match first {
                    _ if asked == 0 => "-".to_owned(),
                    None => "yes".into(),
                    Some(_) => format!("no, {}", share(broken, asked)),
                });
            }
            row.extend(short.chunks(2).map(|variants| match variants {
                [published, hardened] if published != "yes" && hardened == "yes" => {
                    format!("{published} → yes")
                }
                variants => variants[0].clone(),
            }));
            report.body.push_str("</tr>");
            lines.push(row);
            rows.push(
                json!({"faults": fault_class, "promise": promise.words, "protocols": answers}),
            );
        }
    }
    report.body.push_str("</table>");
    report.disagreement = first_disagreement(&contenders, seed, runs, &go_on);
    report.text = format!(
        "{}\n{runs} generated runs of each protocol for each kind of fault. {HOW_TO_READ}\n",
        table(&lines)
    );
    report.json = json!({"runs": runs, "seed": seed, "rows": rows});
    report
}

/// Removes from a run all requests that the violation does not need.
fn shortened(
    contender: Contender,
    setup: &Setup,
    mut asks: Vec<Ask>,
    is_broken: fn(&Seen) -> bool,
) -> Vec<Ask> {
    let mut place = asks.len();
    while place > 0 {
        place -= 1;
        let mut fewer = asks.clone();
        fewer.remove(place);
        if is_broken(&contender.watch(setup, &fewer)) {
            asks = fewer;
        }
    }
    asks
}
