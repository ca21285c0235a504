//! Registers, lists, queues, sets and counters: verdicts and their explanations.

use crate::checked::{answer, decide, operation, refused, register, verdict};
use highwater_history::{Model, Question, value};

#[test]
fn the_read_is_named_and_not_the_write_that_it_missed() {
    let history = operation(0, "append", "1", "nil") + &operation(1, "read", "nil", "[]");
    let answer = answer(history.as_bytes(), &Question::new(Model::Append)).unwrap();
    let expected = "VIOLATED read() of process 1, which returned [] (lines 3 to 4), fits";
    assert!(answer.to_text().starts_with(expected), "{}", answer.to_text());
}

#[test]
fn an_option_sets_the_initial_value_of_a_register() {
    let reads = |found: &str| operation(0, "read", "nil", found);
    let decide = |history: &str, initial: &str| {
        let question =
            Question { initial: value(initial).unwrap(), ..Question::new(Model::CasRegister) };
        answer(history.as_bytes(), &question).unwrap()
    };
    for initial in ["0", "0.0", "0N"] {
        assert_eq!(decide(&reads("0"), initial).report.verdict(), "undecided");
        let swap = operation(0, "cas", "[0 1]", "[0 1]") + &reads("1");
        assert_eq!(decide(&swap, initial).report.verdict(), "clean");
    }
    // A verdict that depends on the initial value says so.
    for history in [reads("0"), operation(0, "cas", "[0 1]", "[0 1]")] {
        let unsaid = decide(&history, "nil");
        assert_eq!(unsaid.report.verdict(), "violated");
        assert!(unsaid.to_text().contains("give --initial '0'"), "{}", unsaid.to_text());
    }
    let nothing = decide(&reads("nil"), "0");
    assert!(nothing.to_text().contains("leave out --initial"), "{}", nothing.to_text());
    // No initial value explains both reads.
    let both = decide(&(reads("0") + &reads("nil") + &reads("0")), "0").to_text();
    assert!(both.starts_with("VIOLATED") && !both.contains("--initial"), "{both}");
}

#[test]
fn acknowledged_elements_stay_in_a_set() {
    let add = |element: &str| operation(0, "add", element, element);
    let read = |found: &str| operation(1, "read", "nil", found);
    let adds = add("1") + &add("2") + &add("3");
    assert_eq!(
        decide(Model::Set, &(adds.clone() + &read("#{3 1 2}"))),
        "clean: 4 operations on 1 object\n"
    );
    assert_eq!(decide(Model::Set, &(read("nil") + &adds + &read("[1 2 3]"))).lines().count(), 1);
    for (reads, words) in [
        (read("#{1}"), "also 2, 3, known before it: no later read has them"),
        (read("#{1 3}") + &read("#{1 2 3}"), "also 2, known before it: a later read has them"),
        (read("#{1 2 3 4}"), "the same without 4: never added"),
        (read("#{1 2 3 4}") + &add("4"), "the same without 4: added later"),
        (add("4").replace(":ok", ":fail") + &read("#{1 2 3 4}"), "the same without 4: refused"),
    ] {
        let text = decide(Model::Set, &(adds.clone() + &reads));
        assert!(text.starts_with("VIOLATED read()") && text.contains(words), "{text}");
    }
}

#[test]
fn long_lists_are_shortened_in_the_middle() {
    let all: Vec<_> = (0..9_999).map(|it| it.to_string()).collect();
    let text = decide(Model::Set, &operation(0, "read", "nil", &format!("[{}]", all.join(" "))));
    assert!(
        text.len() < 1_000 && text.contains("returned [0,1,2") && text.contains(",9998]"),
        "{text}"
    );
    assert!(text.contains("without 0, 1, 2, 3, 4 and others (9999 in all): never added"), "{text}");
}

#[test]
fn a_counter_read_lies_between_certain_and_possible_sums() {
    let read = |found: &str| operation(1, "read", "nil", found);
    for step in ["1", "-3"] {
        let sum = |times: i64| (step.parse::<i64>().unwrap() * times).to_string();
        let unknown = format!("{{:type :invoke, :f :add, :value {step}, :process 7}}\n");
        let adds = operation(0, "add", step, step).repeat(2) + &unknown;
        assert!(
            decide(Model::Counter, &(adds.clone() + &read(&sum(2)) + &read(&sum(3))))
                .starts_with("clean")
        );
        let back = decide(Model::Counter, &(adds.clone() + &read(&sum(3)) + &read(&sum(2))));
        assert!(back.contains(&format!("the state after them: {}\n", sum(3))), "{back}");
        let low = decide(Model::Counter, &(adds + &read(&sum(1))));
        assert!(
            low.contains(&format!("the state after them: {} or {}\n", sum(2), sum(3))),
            "{low}"
        );
    }
    let mixed = operation(0, "add", "2", "2") + &operation(0, "add", "3", "3");
    assert!(decide(Model::Counter, &(mixed.clone() + &read("5"))).starts_with("clean"));
    assert!(decide(Model::Counter, &(mixed + &read("4"))).starts_with("VIOLATED"));
}

#[test]
fn many_writes_at_once_are_decided() {
    let calls =
        (0..300).map(|it| format!("{{:process {it}, :type :invoke, :f :write, :value {it}}}\n"));
    let returns =
        (0..300).map(|it| format!("{{:process {it}, :type :ok, :f :write, :value {it}}}\n"));
    let writes: String = calls.chain(returns).collect();
    let read = |found: &str| operation(0, "read", "nil", found);
    assert_eq!(verdict(writes.clone() + &read("3") + &read("3")), "clean");
    assert_eq!(verdict(writes + &read("3") + &read("4")), "violated");
}

#[test]
fn a_queue_of_many_elements_needs_no_copies() {
    let elements = || 0..5_000;
    let enqueue = elements().map(|it| operation(it % 5, "enqueue", &it.to_string(), "nil"));
    let dequeue = elements().map(|it| operation(it % 5, "dequeue", "nil", &it.to_string()));
    let all: String = enqueue.chain(dequeue).collect();
    assert_eq!(decide(Model::Queue, &all), "clean: 10000 operations on 1 object\n");
    assert!(
        decide(Model::Queue, &all.replace(":dequeue, :value 77,", ":dequeue, :value 78,"))
            .starts_with("VIOLATED")
    );
}

#[test]
fn the_read_of_a_failed_write_names_it() {
    let text = register("0 :invoke :write 6\n0 :fail :write 6\n1 :invoke :read\n1 :ok :read 6\n")
        .to_text();
    assert!(text.contains("6, if the write in line 1") && !text.contains("--initial"), "{text}");
}

#[test]
fn operations_of_other_workloads_are_refused_even_if_failed() {
    for (f, input, words) in [
        ("transfer", "{:from 0}", "workload bank"),
        ("broadcast", "1", "workload broadcast"),
        ("txn", "[[:w 1 2]]", "workload rw-register"),
        ("cas", "[1 2]", "no operation \"cas\""),
    ] {
        let why = refused(operation(0, f, input, input).replace(":ok", ":fail"));
        assert!(why.starts_with("1: ") && why.contains(words), "{why}");
    }
}

#[test]
fn sums_beyond_64_bits_do_not_overflow() {
    let most = i64::MAX.to_string();
    for (step, sum) in [("1", "9223372036854775808"), (&most, "18446744073709551614")] {
        let adds = operation(0, "add", &most, "nil") + &operation(0, "add", step, "nil");
        let text = decide(Model::Counter, &(adds + &operation(0, "read", "nil", &most)));
        assert!(text.contains(&format!("the state after them: {sum}\n")), "{text}");
    }
}

#[test]
fn a_queue_can_hold_nil() {
    let enqueues = operation(0, "enqueue", "nil", "nil") + &operation(0, "enqueue", "1", "1");
    for (results, expected) in [(&["nil", "1"][..], "clean"), (&["nil", "nil", "1"], "VIOLATED")] {
        let dequeues: String =
            results.iter().map(|it| operation(1, "dequeue", "nil", it)).collect();
        let text = decide(Model::Queue, &(enqueues.clone() + &dequeues));
        assert!(text.starts_with(expected), "{text}");
    }
}
