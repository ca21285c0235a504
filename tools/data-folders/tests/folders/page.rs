//! `docs/reference/data-folders.md` must explain every finding, and list for every record type whether it is read.

use highwater_data_folders::{Kind, RECORD_TYPES};

const PAGE: &str = include_str!("../../../../docs/reference/data-folders.md");

/// The text between two headings.
fn section<'p>(from: &str, to: &str) -> &'p str {
    let (_, rest) = PAGE.split_once(from).unwrap();
    rest.split_once(to).map_or(rest, |(section, _)| section)
}

#[test]
fn the_page_explains_every_finding() {
    let violations = section("### Violations", "### Notes");
    let notes = section("### Notes", "\n## ");
    for kind in Kind::ALL {
        let name = format!("`{}`", kind.name());
        assert_eq!(violations.contains(&name), kind.is_violation(), "{name}");
        let row = notes.lines().find(|row| row.contains(&name));
        assert_eq!(row.is_some(), !kind.is_violation(), "{name}");
        assert_eq!(row.is_some_and(|row| row.contains("*(undecided)*")), kind.is_open(), "{name}");
    }
}

#[test]
fn every_record_type_is_listed_as_read_or_passed_over() {
    let (read, passed_over) = section("## The metadata log", "\0").split_once("Ignored:").unwrap();
    let read = read.split_once("| read |").unwrap().1;
    for one in RECORD_TYPES {
        let name = format!("`{}`", one.name);
        assert_eq!(read.contains(&name), one.is_read, "{name}");
        assert_eq!(passed_over.contains(&name), !one.is_read, "{name}");
    }
}
