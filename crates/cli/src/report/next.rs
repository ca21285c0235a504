//! The commands that lead from a finding to its fix.

use crate::lab::rules::{VARIANT, variant_of};
use highwater_base::stop;
use highwater_base::text::{shell_quoted, typed};
use highwater_engine::model::{Checked, with_rule};
use highwater_engine::run::{Scenario, run};
use highwater_engine::scenario::{ScenarioFile, property_named};
use highwater_render::Picture;
use highwater_types::Selection;
use std::path::Path;

/// The end of a report about `finding`, which is saved as `file`. `findings` is that file, or its folder.
pub(crate) fn next_steps<M: Checked>(
    finding: &ScenarioFile<M>,
    picture: &Picture,
    [file, findings]: [&Path; 2],
    has_page: bool,
) -> String {
    let [file, findings] = [file, findings].map(|path| shell_quoted(&path.display().to_string()));
    let replay = format!("{} replay", typed());
    // The published variant is the default.
    let variant = variant_of(&finding.scenario.model).filter(|variant| variant != "published");
    let variant = variant.map_or(String::new(), |variant| format!(" --{VARIANT} {variant}"));
    let fix = stop::attempt_with_overtime(|| fixing_options(finding, picture))
        .flatten()
        .map(|options| format!("see the fix work:\n  {replay} {file} {options}\n"));
    let page = || format!("step through it in a page:\n  {replay} {file} --html finding.html\n");
    let first = fix.or_else(|| (!has_page).then(page)).map_or_default(|it| format!("Next, {it}"));
    format!(
        "\n{first}Keep it as a test, which fails while this program has the bug:\n  {replay} --regression {findings}{variant}\n"
    )
}

/// The options of `replay` with which the run is clean, if a remedy is known.
fn fixing_options<M: Checked>(finding: &ScenarioFile<M>, picture: &Picture) -> Option<String> {
    let (model, remedy) = (&finding.scenario.model, picture.remedies.first()?);
    let rules: Vec<_> = remedy.rules.iter().map(|(name, _)| name.as_str()).collect();
    let with_rules = rules.iter().try_fold(model.clone(), |it, rule| with_rule(&it, rule).ok());
    let with_rules =
        with_rules.map(|it| (format!("--with {}", shell_quoted(&rules.join(","))), it));
    let variants = model.corrected_variants().into_iter().filter_map(|corrected| {
        let other_name = Some(corrected.name()).filter(|&name| name != model.name());
        let variant = variant_of(&corrected).or(other_name.map(str::to_owned))?;
        Some((format!("--{VARIANT} {variant}"), corrected))
    });
    let candidates: Vec<_> = with_rules.into_iter().chain(variants).collect();
    let first_clean = |selection: Selection| {
        let clean = candidates.iter().find(|(_, model)| {
            run(&Scenario { model: model.clone(), ..finding.scenario.clone() }, selection)
                .is_clean()
        });
        clean.map(|(options, _)| options.clone())
    };
    // The run may show a second bug too, which this remedy does not cure.
    first_clean(finding.usual()).or_else(|| {
        let invariant = &picture.violations.first()?.invariant;
        let options = first_clean(Selection::only(property_named(model, invariant)?))?;
        Some(format!("{options} --invariant {}", shell_quoted(invariant)))
    })
}
