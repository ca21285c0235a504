//! Checks any bytes as a history in EDN, JSON or a log, with each model. This must not panic.

#![no_main]

use highwater_history::{
    Isolation, Limits, Model, Question, account_logs, ask, ask_transactions, read,
};
use libfuzzer_sys::fuzz_target;

const MODELS: [Model; 6] =
    [Model::StrictCasRegister, Model::Kv, Model::Append, Model::Queue, Model::Set, Model::Counter];

fuzz_target!(init: highwater_fuzz::plant("fuzz/seeds/history_file", None), |bytes: &[u8]| {
    let file = highwater_fuzz::file_with(bytes);
    let file = file.path();
    if let Ok(report) = ask_transactions(file, Isolation::StrictSerializable, &|| true) {
        drop((report.to_text(), report.to_json()));
    }
    if let Ok(Some(logs)) = account_logs(file) {
        assert!(logs.account.lost == 0 || logs.verdict() == "violated", "{}", logs.to_text());
    }
    if read(file).is_err() {
        return;
    }
    for model in MODELS {
        let question = Question { limits: Limits { configurations_max: 100 }, ..Question::new(model) };
        if let Ok(answer) = ask(file, &question, &|| true) {
            drop((answer.to_text(), answer.to_json(), answer.report.to_html()));
        }
    }
});
