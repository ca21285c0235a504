//! Most tests, in one program, because each further program would compile every engine again. See `README.md`.

mod architecture;
mod black_box;
mod commands;
mod engines;
mod isr;
mod kafka;
mod manual;
mod pictures;
mod protocols;
mod risk;
mod support;
