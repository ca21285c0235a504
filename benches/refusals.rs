//! Measures what refused operations cost a search: instructions per applied operation, in a model where only 5 of 500
//! operations apply in each state. Needs valgrind.

use highwater::model::Checked;
use highwater::prelude::*;
use highwater_engine::search::{Campaign, Stop, Walk};
use std::env::current_exe;
use std::process::Command;

operations! {
    enum Step {
        Take { number: u16 },
    }
}

model! {
    struct Numbers {
        /// 0: it offers all numbers. 1: it tries each, and offers those that apply. 2: it knows which apply.
        knows: u8 = 0..=2,
    }
}

impl StateMachine for Numbers {
    type State = u16;
    type Operation = Step;

    const PROPERTIES: &'static [Property<Self>] = &[always("below-100", |_, state| *state < 100)];

    fn initial_states(&self) -> impl IntoIterator<Item = u16> {
        [0]
    }

    fn next_operations(&self, state: &u16, next: &mut Vec<Step>) {
        let all = (0..500).map(|number| Step::Take { number });
        let applies = |step: &Step| {
            let mut state = *state;
            self.step(&mut state, step).is_ok()
        };
        match self.knows {
            0 => next.extend(all),
            1 => next.extend(all.filter(applies)),
            _ => next.extend((0..5).map(|nth| Step::Take { number: nth * 100 + state })),
        }
    }

    fn step(&self, state: &mut u16, &Step::Take { number }: &Step) -> Result<(), &'static str> {
        if number % 100 != *state {
            return Err("it is another one's turn");
        }
        *state = (*state + number / 100 + 1) % 100;
        Ok(())
    }
}

/// Searches, and returns the number of operations.
fn search(knows: u8) -> u64 {
    let model = Numbers { knows };
    let campaign = Campaign {
        source: &Walk::new(model.clone(), 5..=40),
        seed: 0,
        range: 0..1024,
        selection: model.usual(),
        stop: Stop::AtEnd,
        check_determinism: false,
    };
    campaign.run::<Numbers>(|| true, |_| ()).tally.operations
}

/// Runs this program in valgrind. Returns instructions for an operation.
fn count(knows: u8) -> u64 {
    let mut valgrind = Command::new("valgrind");
    valgrind.args(["--tool=callgrind", "--callgrind-out-file=/dev/null"]);
    valgrind.arg(current_exe().expect("it has a path")).arg(knows.to_string());
    let output = valgrind.output().expect("valgrind is installed");
    let [operations, said] =
        [output.stdout, output.stderr].map(|said| String::from_utf8_lossy(&said).into_owned());
    let all = said.lines().find_map(|line| line.split_once("Collected : ")?.1.parse::<u64>().ok());
    let operations: u64 = operations.trim().parse().expect("the number of operations");
    all.unwrap_or_else(|| panic!("valgrind counts nothing: {said}")) / operations
}

fn main() {
    if let Some(knows) = std::env::args().nth(1).and_then(|knows| knows.parse().ok()) {
        println!("{}", search(knows));
        return;
    }
    println!("| offered | instructions an operation |\n|-|-:|");
    let ways = ["all 500", "those 5 of the 500 that apply, found by trying", "those 5, known"];
    for (knows, way) in (0..).zip(ways) {
        println!("| {way} | {} |", count(knows));
    }
}
