//! Writes histories to files, and checks them.

use highwater_history::{Answer, HistoryError, Model, Question, ask};
use tempfile::NamedTempFile;

pub(crate) fn file(content: impl AsRef<[u8]>) -> NamedTempFile {
    let file = NamedTempFile::new().unwrap();
    std::fs::write(&file, content).unwrap();
    file
}

/// Checks a history with this content.
pub(crate) fn answer(content: &[u8], question: &Question) -> Result<Answer, HistoryError> {
    ask(file(content).path(), question, &|| true)
}

pub(crate) fn register(content: impl AsRef<[u8]>) -> Answer {
    answer(content.as_ref(), &Question::new(Model::Register)).unwrap()
}

pub(crate) fn verdict(content: impl AsRef<[u8]>) -> &'static str {
    register(content).report.verdict()
}

pub(crate) fn refused(content: impl AsRef<[u8]>) -> String {
    let error = answer(content.as_ref(), &Question::new(Model::Register)).unwrap_err();
    format!("{}: {}", error.line, error.reason)
}

/// A call and its return.
pub(crate) fn operation(process: u32, f: &str, input: &str, output: &str) -> String {
    format!(
        "{{:type :invoke, :f :{f}, :value {input}, :process {process}}}\n\
         {{:type :ok, :f :{f}, :value {output}, :process {process}}}\n"
    )
}

pub(crate) fn decide(model: Model, history: &str) -> String {
    answer(history.as_bytes(), &Question::new(model)).unwrap().to_text()
}
