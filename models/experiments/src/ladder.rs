//! The command `ladder`: which of Kafka's proposals repaired which violation.

use clap::Args;
use highwater_base::text::table;
use highwater_cli::lab::{Command, Exit, Failed, Lab, interrupt, print, print_json, thread_pool};
use highwater_kafka::kip::{Preset, Rung, SIZES, Size, Tried, ladder};
use serde_json::{Value, json};

/// Show how Kafka's replication protocol was broken and repaired, KIP by KIP
#[derive(Args, Debug)]
#[command(after_help = "\
Explores the published specifications in order, from truncation at the high watermark to KIP-320. Each is explored at
growing sizes until an invariant is violated. At that size, the next one is explored too, to see whether it repairs the
violation. A size is the number of replicas, the number of records, and the highest leader epoch.

Exit code 0 if all were explored, 2 for bad input, 130 if interrupted.

Examples:
  highwater ladder
  highwater explore --model kip:279 --max-leader-epoch 1 --log-size 1 --max-records 1")]
pub struct Ladder {
    /// Number of threads [default: all cores]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    threads: Option<u16>,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl Command for Ladder {
    const NAME: &'static str = "ladder";

    /// Inline, so that only programs with this command compile its engines.
    #[inline]
    fn run(&self, _: &Lab) -> Result<Exit, Failed> {
        interrupt::listen()?;
        let pool = thread_pool(self.threads)?;
        let Some(rungs) = pool.install(|| ladder(|| !interrupt::is_requested())) else {
            return Ok(Exit::Interrupted);
        };
        if self.json {
            print_json(&json!({ "rungs": rungs.iter().map(in_json).collect::<Vec<_>>() }))?;
        } else {
            print(&text(&rungs))?;
        }
        Ok(Exit::Clean)
    }
}

fn text(rungs: &[Rung]) -> String {
    let heading = ["specification", "invariant", "breaks at", "in steps", "next one at that size"];
    let mut rows = vec![heading.map(str::to_owned).to_vec()];
    for rung in rungs {
        let (at, steps) = match rung.breaks {
            Some((size, steps)) => (size_in_words(size), steps.to_string()),
            None => ("none of these sizes".into(), "-".into()),
        };
        let next = match rung.next {
            Some((next, Tried::Holds(states))) => format!("{next} holds ({states} states)"),
            Some((next, Tried::Breaks(steps))) => format!("{next} breaks too, in {steps} steps"),
            Some((_, Tried::Unknown)) | None => String::new(),
        };
        let preset = rung.preset.to_string();
        rows.push(vec![preset, rung.invariant.name().into(), at, steps, next]);
    }
    let sizes = SIZES.map(size_in_words).join(", ");
    let statements =
        Preset::ALL.map(|one| format!("  {:<18} {}\n", one.to_string(), one.statement()));
    format!(
        "{}\nsizes tried, as replicas/records/last epoch: {sizes}\n\nwhat each one changed:\n{}",
        table(&rows),
        statements.concat()
    )
}

fn size_in_words(size: Size) -> String {
    format!("{}/{}/{}", size.replicas, size.records, size.max_leader_epoch)
}

fn in_json(rung: &Rung) -> Value {
    let next = rung.next.map(|(next, tried)| {
        json!({
            "specification": next.to_string(),
            "holds": matches!(tried, Tried::Holds(_)),
            "steps": if let Tried::Breaks(steps) = tried { Some(steps) } else { None },
        })
    });
    json!({
        "specification": rung.preset.to_string(),
        "invariant": rung.invariant.name(),
        "size": rung.breaks.map(|(size, _)| {
            json!({
                "replicas": size.replicas,
                "records": size.records,
                "max_leader_epoch": size.max_leader_epoch,
            })
        }),
        "steps": rung.breaks.map(|(_, steps)| steps),
        "next": next,
    })
}
