//! `validate trace` reads every form of a trace file, and refuses bad ones.

use crate::support::command::Folder;
use assert_cmd::assert::Assert;
use highwater_cli::validate::trace::TraceReport;
use highwater_trace::Trace;
use predicates::prelude::*;
use predicates::str::contains;

/// Validates `trace.jsonl` with this content.
fn validate(content: impl AsRef<[u8]>, options: &str, code: i32) -> Assert {
    let folder = Folder::new();
    folder.write("trace.jsonl", content);
    folder.run(&format!("validate trace trace.jsonl {options}"), code)
}

#[test]
fn bad_traces_are_refused_with_the_line_and_the_reason() {
    let header = "{\"format\": \"highwater-trace/1\", \"nodes\": [\"a\", \"b\"]}\n";
    for (text, line, reason) in [
        ("", 1, "it is empty"),
        ("{\"nodes\": []}\n", 1, "in the first line"),
        ("a,b\n", 1, "a JSON object is expected"),
        ("{\"format\": \"highwater-trace/9\"}\n", 1, "this version reads"),
        (
            &format!("{header}{{\"event\": \"hw\", \"node\": \"c\", \"end\": 1}}"),
            2,
            "there is no node",
        ),
        (&format!("{header}\n{{\"event\": \"sleep\"}}"), 3, "`event`: unknown event `sleep`"),
        (&format!("{header}{{\"event\": null}}"), 2, "`event`: null is not an event name"),
        (&format!("{header}{{\"event\": \"hw\", \"node\": \"a\"}}"), 2, "missing field `end`"),
        (
            &format!("{header}{{\"event\": \"hw\", \"node\": \"a\", \"end\": -1}}"),
            2,
            "`end`: invalid value",
        ),
        (
            &format!("{header}{{\"event\": \"isr\", \"isr\": [\"c\"]}}"),
            2,
            "`isr`: there is no node \"c\"",
        ),
        (&format!("{header}{{\"node\": \"a\", \"end\": 1}}"), 2, "missing field `event`"),
        (&header[..20], 1, "the first line is truncated"),
        (&format!("{header}{}", header.replace('b', "c")), 2, "differs from the one before"),
    ] {
        let place = format!("trace.jsonl:{line}: ");
        validate(text, "", 2).stderr(contains(place).and(contains(reason)));
    }
    // A trace with a line that does not fit is undecided.
    let gap =
        "{\"event\": \"append\", \"node\": \"a\", \"offset\": 3, \"epoch\": 0, \"value\": \"v\"}";
    let misfit = "trace.jsonl:2: DOES NOT FIT: `offset` is 3, but the log of a ends at 0";
    validate(format!("{header}{gap}\n"), "", 3).stdout(contains(misfit));
    let nodes: Vec<_> = (1..=17).map(|node| node.to_string()).collect();
    let many = format!("{{\"format\": \"highwater-trace/1\", \"nodes\": {nodes:?}}}");
    validate(many, "", 2)
        .stderr(contains("trace.jsonl:1: `nodes` has 17 names, but a trace can have 1 to 16"));
    // Files of two clusters, and two files of one node.
    let both = |one: &str, other: &str| {
        let folder = Folder::new();
        folder.write("one.jsonl", one);
        folder.write("other.jsonl", other);
        folder.run("validate trace one.jsonl other.jsonl", 2)
    };
    both(header, &header.replace('b', "c")).stderr(contains("other nodes"));
    let append =
        "{\"event\": \"append\", \"node\": \"a\", \"offset\": 0, \"epoch\": 0, \"value\": \"v\"}\n";
    let of_one_node = format!("{header}{append}");
    both(&of_one_node, &of_one_node).stderr(contains("expected one file per node"));
    validate(header, "--against paxos", 2).stderr(contains("unknown model"));
    validate(header, "--against kip:320", 2).stderr(contains("the trace has 2 nodes"));
}

/// A file can begin in the middle of a log: its records are compared by their offsets only.
#[test]
fn files_may_begin_at_different_offsets() {
    let folder = Folder::new();
    let header =
        "{\"format\": \"highwater-trace/1\", \"nodes\": [\"a\", \"b\"], \"leader\": \"a\"}\n";
    let file = |node: &str, offsets: std::ops::Range<u32>, odd: u32| {
        let records = offsets.clone().map(|offset| {
            let value = if offset == odd { "another".into() } else { format!("v{offset}") };
            format!(
                "{{\"event\": \"append\", \"node\": \"{node}\", \"offset\": {offset}, \"epoch\": 0, \"value\": \"{value}\"}}\n"
            )
        });
        let committed =
            format!("{{\"event\": \"hw\", \"node\": \"{node}\", \"end\": {}}}\n", offsets.end);
        let text = [header, &records.collect::<String>(), &committed].concat();
        Trace::read(&folder.write(&format!("{node}.jsonl"), text)).unwrap()
    };
    let violated = |odd| {
        let report =
            TraceReport::new(vec![file("a", 100..110, odd), file("b", 105..112, 0)]).unwrap();
        report.violations.into_iter().filter_map(|remark| remark.property).collect::<Vec<_>>()
    };
    assert_eq!(violated(0), [""; 0]);
    assert_eq!(violated(107), ["epoch-order", "committed-prefix-agreement"]);
}

#[test]
fn followers_may_omit_numbers_of_writes() {
    // As Windows saves it, with a byte-order mark.
    let lines = "\u{feff}\
        {\"format\":\"highwater-trace/1\",\"nodes\":[\"a\",\"b\"],\"min_insync_replicas\":2,\"leader\":\"a\"}\r\n\
        {\"event\":\"write\",\"write\":0,\"value\":\"v0\",\"ack\":\"ALL_ISR\"}\r\n\
        {\"event\":\"append\",\"node\":\"a\",\"offset\":0,\"epoch\":0,\"value\":\"v0\",\"write\":0}\r\n\
        {\"event\":\"append\",\"node\":\"b\",\"offset\":0,\"epoch\":0,\"value\":\"VALUE\"}\r\n\
        {\"event\":\"hw\",\"node\":\"a\",\"end\":1}\r\n\
        {\"event\":\"ack\",\"write\":0,\"accepted\":true}\r\n";
    for (copied, code) in [("v0", 0), ("other", 1)] {
        validate(lines.replace("VALUE", copied), "", code);
    }
}

/// Messages count offsets and writes from 0, as the trace does.
#[test]
fn messages_use_the_traces_numbers() {
    let lines = "\
        {\"format\":\"highwater-trace/1\",\"nodes\":[\"a\",\"b\"],\"min_insync_replicas\":2,\"leader\":\"a\"}\n\
        {\"event\":\"write\",\"write\":4,\"value\":\"v\",\"ack\":\"ALL_ISR\"}\n\
        {\"event\":\"append\",\"node\":\"a\",\"offset\":0,\"epoch\":0,\"value\":\"v\",\"write\":4}\n\
        {\"event\":\"append\",\"node\":\"b\",\"offset\":0,\"epoch\":0,\"value\":\"COPY\",\"write\":NUMBER}\n\
        {\"event\":\"hw\",\"node\":\"a\",\"end\":1}\n\
        {\"event\":\"ack\",\"write\":4,\"accepted\":true}\n";
    for (copy, number, words) in [
        ("other", "4", "b has other of epoch 0 at offset 0, where the same epoch already wrote v"),
        (
            "v",
            "5",
            "b has v of epoch 0 (write 5) at offset 0, where the same epoch already wrote v of epoch 0 (write 4)",
        ),
    ] {
        validate(lines.replace("COPY", copy).replace("NUMBER", number), "", 1)
            .stdout(contains(words));
    }
}

/// Reads files as saved by spreadsheets, editors and `jq`, compressed, piped, and with numbers for names.
#[test]
fn traces_are_read_in_every_form() {
    let objects = [
        "{\"format\": \"highwater-trace/1\", \"nodes\": [1, 2], \"leader\": 1}",
        "{\"event\": \"append\", \"node\": 1, \"offset\": 0, \"epoch\": 0, \"value\": 7}",
        "{\"event\": \"append\", \"node\": 2, \"offset\": 0, \"epoch\": 0, \"value\": \"8\"}",
        "{\"event\": \"hw\", \"node\": 1, \"end\": 1}",
    ];
    let plain = objects.join("\n");
    let list = format!("[\n{}\n]\n", objects.join(",\n"));
    let spread = plain.replace(", ", ",\n  ");
    let packed = {
        let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        std::io::Write::write_all(&mut gzip, plain.as_bytes()).unwrap();
        gzip.finish().unwrap()
    };
    let forms = [
        (plain.clone().into_bytes(), 3),
        (plain.replace('\n', "\r\n\r\n").into_bytes(), 5),
        (format!("\u{feff}{plain}").into_bytes(), 3),
        (list.into_bytes(), 4),
        (spread.into_bytes(), 10),
        (packed, 3),
    ];
    for (form, line) in forms {
        let words = "2 has 8 of epoch 0 at offset 0";
        let place = |name: &str| contains(format!("{name}:{line}: VIOLATED epoch-order: {words}"));
        validate(&form, "", 1).stdout(place("trace.jsonl"));
        let piped = Folder::new().command("validate trace -").write_stdin(form).assert().code(1);
        piped.stdout(place("standard input"));
    }
}

#[test]
fn sixteen_nodes_can_have_a_replica() {
    let nodes: Vec<_> = (1..=16).map(|node| node.to_string()).collect();
    let mut lines =
        vec![format!("{{\"format\":\"highwater-trace/1\",\"nodes\":{nodes:?},\"leader\":\"16\"}}")];
    lines.extend(nodes.iter().map(|node| {
        format!(
            "{{\"event\":\"append\",\"node\":\"{node}\",\"offset\":0,\"epoch\":0,\"value\":\"v\"}}"
        )
    }));
    lines.push("{\"event\":\"hw\",\"node\":\"16\",\"end\":1}".into());
    validate(lines.join("\n"), "--lanes", 0).stdout(contains("clean: 17 lines"));
    // A model with fewer nodes refuses the trace at once.
    validate(lines.join("\n"), "--against kip:320", 2).stderr(contains("the trace has 16 nodes"));
}

#[test]
fn a_node_may_forget_its_high_watermark_only_in_a_crash() {
    let trace = |events: &[&str]| {
        let start = r#"{"format": "highwater-trace/1", "nodes": ["a"], "leader": "a", "epoch": 0}
            {"event": "append", "node": "a", "offset": 0, "epoch": 0, "value": "x"}
            {"event": "append", "node": "a", "offset": 1, "epoch": 0, "value": "y"}"#;
        let lines = events.iter().map(|event| match event.parse::<u32>() {
            Ok(end) => format!(r#"{{"event": "hw", "node": "a", "end": {end}}}"#),
            Err(_) => format!(r#"{{"event": "{event}", "node": "a"}}"#),
        });
        std::iter::once(start.to_owned()).chain(lines).collect::<Vec<_>>().join("\n")
    };
    validate(trace(&["2", "crash", "0", "restart", "1", "2"]), "", 0);
    validate(trace(&["2", "crash", "restart", "0", "1", "2"]), "", 0);
    for wrong in [&["2", "1"][..], &["2", "crash", "restart", "0", "2", "1"]] {
        validate(trace(wrong), "", 1).stdout(contains("VIOLATED hw-monotonicity"));
    }
}

#[test]
fn an_append_below_the_minimum_is_a_violation() {
    let trace = |tells_steps: bool, ack: &str, rest: &str| {
        format!(
            r#"{{"format": "highwater-trace/1", "nodes": ["a", "b"], "min_insync_replicas": 2, "leader": "a", "tells_steps": {tells_steps}}}
            {{"event": "isr", "isr": ["a"]}}
            {{"event": "write", "write": 1, "value": "v", "ack": "{ack}"}}
            {{"event": "write", "write": 2, "value": "w", "ack": "LEADER"}}
            {{"event": "append", "node": "a", "offset": 0, "epoch": 0, "value": "v", "write": 1}}
            {rest}
            {{"event": "step"}}"#
        )
    };
    let violated = || contains("VIOLATED min-insync-admission");
    let untested = || contains("tests none of the five main invariants");
    for tells_steps in [false, true] {
        validate(trace(tells_steps, "ALL_ISR", ""), "", 1).stdout(violated());
        validate(trace(tells_steps, "LEADER", ""), "", 3).stdout(untested());
    }
    // Earlier releases wrote the ISR that had admitted a write after its append.
    let grows = r#"{"event": "isr", "isr": ["a", "b"]}"#;
    validate(trace(true, "ALL_ISR", grows), "", 3).stdout(untested());
    validate(trace(false, "ALL_ISR", grows), "", 1).stdout(violated());
}
