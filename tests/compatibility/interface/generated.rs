//! The tests that `replay --rust-test` prints name their models by these expressions. `../generated` has a whole test.

use highwater::model::Model;

/// Asserts that each model prints the expression that has made it.
macro_rules! assert_printed {
    ($($model:expr),* $(,)?) => {
        $(assert_eq!($model.in_rust(), stringify!($model).replace([' ', '\n'], ""));)*
    };
}

#[test]
fn printed_models_compile() {
    assert_printed!(
        highwater::async_primary::AsyncPrimaryModel::default(),
        highwater::isr::IsrModel::default(),
        highwater::kafka::Kafka::default(),
        highwater::kip::AsyncIsrModel::default(),
        highwater::kip::KipModel::of(highwater::kip::Preset::TruncateToHw),
        highwater::kip::KipModel::of(highwater::kip::Preset::Kip101),
        highwater::kip::KipModel::of(highwater::kip::Preset::Kip279),
        highwater::kip::KipModel::of(highwater::kip::Preset::Kip320FirstTry),
        highwater::kip::KipModel::of(highwater::kip::Preset::Kip320),
        highwater::kraft::KraftModel::of(highwater::kraft::Preset::V35),
        highwater::kraft::KraftModel::of(highwater::kraft::Preset::Kip966),
        highwater::raft::RaftModel::default(),
        highwater::wal::WalModel::default(),
    );
}
