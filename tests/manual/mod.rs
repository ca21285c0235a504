//! The commands of the README and the manual print what the pages show.

mod commands;
mod guide;
mod links;
mod protocol_pages;
