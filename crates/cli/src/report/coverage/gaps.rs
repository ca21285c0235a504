//! The result of searches: what their counts show to be tested, and what to be open.

use super::{Coverage, counters_in};
use crate::report::summary::{many, unreached};
use highwater_base::text::counted;
use highwater_engine::result::{Cause, CheckResult, Gap};
use highwater_engine::test_scope::{COMMANDS_GIVEN, COMMANDS_WITH_EFFECT, KindOfTests, TestScope};
use highwater_engine::vocabulary::counters::counter_in_words;

impl Coverage {
    /// The result without findings. `untested` are the invariants and claims that count as such.
    pub(crate) fn result(&self, untested: &[String]) -> CheckResult {
        let scope = self.scope();
        let never_judged: Vec<_> =
            scope.kinds_of_tests.iter().filter(|it| self.never_judges(it)).collect();
        let mut gaps = self.limits();
        gaps.extend(never_judged.iter().map(|it| self.gap_of_tests(it)));
        gaps.extend(Cause::NotTested.gap_of(untested));
        // These gaps would only repeat an earlier one.
        let limits: Vec<_> =
            never_judged.iter().flat_map(|it| &it.limits).map(|it| counter_in_words(it)).collect();
        gaps.extend(self.skipped(false).filter(|it| !limits.contains(&&*it.subject)));
        let remedies: Vec<_> = gaps.iter().filter_map(|it| it.remedy.clone()).collect();
        let is_news = |it: &&Gap| it.reason.as_ref().is_none_or(|why| !remedies.contains(why));
        gaps.extend(self.commands_without_effect());
        gaps.extend(scope.gaps.iter().filter(is_news).cloned());
        gaps.extend(
            Cause::LeftOut
                .gap_of(&self.excluded_claims(&scope))
                .map(|it| it.closed_by("omit `--stress`")),
        );
        let unused = self.operations.names_where(|it| it.applied == 0 && !it.absent);
        gaps.extend(many(Cause::NeverApplied, &unused, counted(unused.len() as u64, "operation")));
        gaps.extend(self.unreached(&scope));
        let tested = self.invariants.names_where(|it| it.tested > 0).len();
        CheckResult { tested, gaps, ..CheckResult::default() }
    }

    /// The limits of checkers and of the model that some runs have reached.
    fn limits(&self) -> Vec<Gap> {
        let given_up =
            self.invariants.iter().filter(|(_, it)| it.is_undecided()).map(|(name, it)| {
                let gap = Cause::Limit
                    .gap(name)
                    .in_brief(format!("the checker gave up in some sequences: {name}"));
                Gap { sequences: it.undecided_sequences, ..gap }
            });
        let halted = self.halted_sequences.filter(|&it| it > 0).map(|count| {
            let gap = Cause::Limit.gap("a limit of the model ended the run early");
            let brief = format!("a limit of the model ended {}", counted(count, "sequence"));
            Gap { sequences: Some(count), ..gap.in_brief(brief) }
        });
        given_up.chain(halted).collect()
    }

    /// The limits that tests of this kind have reached, each with the number of those tests.
    fn limits_of<'k>(&self, kind: &'k KindOfTests) -> Vec<(&'k str, u64)> {
        let skipped = self.not_judged();
        let counts = kind.limits.iter().filter_map(|it| Some((it.as_str(), *skipped.get(it)?)));
        counts.filter(|&(_, count)| count > 0).collect()
    }

    fn never_judges(&self, kind: &KindOfTests) -> bool {
        self.counter(&kind.judged) == Some(0) && !self.limits_of(kind).is_empty()
    }

    fn gap_of_tests(&self, kind: &KindOfTests) -> Gap {
        let limits = self.limits_of(kind);
        let remedy = limits.iter().find_map(|(name, _)| self.remedies.get(name)).cloned();
        let reasons: Vec<_> = limits.iter().map(|(name, _)| counter_in_words(name)).collect();
        Gap {
            // A remedy names its reason.
            reason: remedy.is_none().then(|| format!("not judged: {}", reasons.join("; "))),
            remedy,
            ..Cause::NeverJudged.gap(format!("no {} could be judged", kind.name))
        }
    }

    /// The checks that some runs have skipped: those that every search skips about as often, or the others.
    pub(in crate::report) fn skipped(&self, as_usual: bool) -> impl Iterator<Item = Gap> {
        let routine = self.scope().routinely_skipped;
        self.not_judged().into_iter().filter_map(move |(name, count)| {
            let is_usual = routine.get(&name).is_some_and(|it| !self.is_often_skipped(it, count));
            (count > 0 && is_usual == as_usual).then(|| {
                let words = counter_in_words(&name);
                let brief = words.split([';', '(']).next().unwrap_or_default();
                let brief = brief.split(", because").next().unwrap_or_default().trim_end();
                let gap = Cause::NotJudged.gap(words).in_brief(brief);
                Gap { remedy: self.remedies.get(&name).cloned(), sequences: Some(count), ..gap }
            })
        })
    }

    /// Whether so many sequences without this invariant or claim are too many to omit from a summary.
    fn is_often_skipped(&self, check: &str, skipped: u64) -> bool {
        match self.invariants.get(check) {
            // Users expect an invariant in every run, so a third is many.
            Some(invariant) => skipped > invariant.tested / 2,
            None => skipped > self.claims().get(check).copied().unwrap_or(0),
        }
    }

    fn commands_without_effect(&self) -> Option<Gap> {
        let given = counters_in(&self.counters[COMMANDS_GIVEN]).into_iter();
        let inert = given
            .filter(|(name, given)| *given > 0 && self.counters[COMMANDS_WITH_EFFECT][name] == 0);
        let names: Vec<_> = inert.map(|(name, _)| name).collect();
        let gap = Cause::NeverReached.gap_of(&names)?;
        let commands = if names.len() == 1 { "command" } else { "commands" };
        Some(Gap { subject: format!("a visible effect of the {commands} {}", gap.subject), ..gap })
    }

    /// The model's claims that `--stress` has kept from being tested.
    fn excluded_claims<'s>(&self, scope: &'s TestScope) -> Vec<&'s String> {
        let claims = self.claims();
        scope.excluded_claims.iter().filter(|it| claims.get(it) == Some(&0)).collect()
    }

    fn unreached(&self, scope: &TestScope) -> Option<Gap> {
        if self.has_situations() {
            return unreached(&self.situations().names_where(|&count| count == 0));
        }
        let mut missed = self.branches.names_where(|&count| count == 0);
        missed.retain(|name| scope.unreachable.iter().all(|it| it != name));
        let count = format!("{} of {} branches of the protocol", missed.len(), self.branches.len());
        many(Cause::NeverReached, &missed, count)
    }
}
