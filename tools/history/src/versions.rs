//! Stores growing texts and lists. Each consists of its predecessor and one more piece, so all versions together need
//! little more memory than the longest.

use std::sync::Arc;

/// Represents a text or list by its length and a hash of 122 bits. Hashes can be concatenated.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) struct Content {
    /// The number of bytes or list elements.
    pub(super) length: usize,
    hashes: [u64; 2],
}

/// Polynomial hashes with these bases, modulo a prime.
const BASES: [u64; 2] = [0x0b4b_8241_6f1c_b0a7, 0x1a36_e2eb_1c43_2ca5];
const PRIME: u64 = (1 << 61) - 1;

const fn times(one: u64, other: u64) -> u64 {
    (one as u128 * other as u128 % PRIME as u128) as u64
}

fn power(base: u64, mut exponent: usize) -> u64 {
    let (mut power, mut square) = (1, base);
    while exponent > 0 {
        if exponent % 2 == 1 {
            power = times(power, square);
        }
        square = times(square, square);
        exponent /= 2;
    }
    power
}

impl Content {
    pub(super) const EMPTY: Self = Self { length: 0, hashes: [0, 0] };

    pub(super) fn of_text(text: &str) -> Self {
        Self::of(text.bytes().map(u32::from))
    }

    pub(super) fn of(values: impl IntoIterator<Item = u32>) -> Self {
        values.into_iter().fold(Self::EMPTY, |mut content, value| {
            content.length += 1;
            for (hash, base) in content.hashes.iter_mut().zip(BASES) {
                *hash = (times(*hash, base) + u64::from(value) + 1) % PRIME;
            }
            content
        })
    }

    /// Concatenates two contents.
    pub(super) fn then(mut self, next: Self) -> Self {
        self.length += next.length;
        for ((hash, next_hash), base) in self.hashes.iter_mut().zip(next.hashes).zip(BASES) {
            *hash = (times(*hash, power(base, next.length)) + next_hash) % PRIME;
        }
        self
    }

    /// The content after the prefix `beginning`.
    pub(super) fn after(mut self, beginning: Self) -> Self {
        self.length -= beginning.length;
        for ((hash, first), base) in self.hashes.iter_mut().zip(beginning.hashes).zip(BASES) {
            *hash = (*hash + PRIME - times(first, power(base, self.length))) % PRIME;
        }
        self
    }
}

/// The unit that one operation adds.
#[derive(Clone, Debug)]
pub(super) enum Piece {
    Text(Arc<str>),
    Value(u32),
}

impl Piece {
    pub(super) fn content(&self) -> Content {
        match self {
            Self::Text(text) => Content::of_text(text),
            Self::Value(value) => Content::of([*value]),
        }
    }
}

#[derive(Debug)]
struct Node {
    before: u32,
    /// A distant predecessor, so that any prefix is found in few steps (Myers, "An applicative random-access stack",
    /// 1983).
    jump: u32,
    piece: Piece,
    content: Content,
}

/// All texts and lists, identified by the index of their last piece.
#[derive(Debug)]
pub(super) struct Versions(Vec<Node>);

impl Default for Versions {
    fn default() -> Self {
        let piece = Piece::Text("".into());
        Self(vec![Node { before: 0, jump: 0, piece, content: Content::EMPTY }])
    }
}

impl Versions {
    /// The empty content.
    pub(super) const EMPTY: u32 = 0;

    fn node(&self, number: u32) -> &Node {
        &self.0[number as usize]
    }

    pub(super) fn content(&self, number: u32) -> Content {
        self.node(number).content
    }

    /// Appends one piece.
    pub(super) fn with(&mut self, before: u32, piece: Piece) -> u32 {
        let last = self.node(before);
        let (jump, again) = (self.node(last.jump), self.node(self.node(last.jump).jump));
        let length = |node: &Node| node.content.length;
        let is_even = length(last) - length(jump) == length(jump) - length(again);
        let jump = if is_even && before != Self::EMPTY { jump.jump } else { before };
        let content = last.content.then(piece.content());
        self.0.push(Node { before, jump, piece, content });
        u32::try_from(self.0.len() - 1).expect("the memory limit allows fewer than 2^32 versions")
    }

    /// The piece at position `length`, counted in bytes or elements from 1.
    pub(super) fn piece_at(&self, mut number: u32, length: usize) -> &Piece {
        while self.node(self.node(number).before).content.length >= length {
            let node = self.node(number);
            let is_far = self.node(node.jump).content.length < length;
            number = if is_far { node.before } else { node.jump };
        }
        &self.node(number).piece
    }

    /// The pieces from last to first, each with the number and length of the content before it.
    pub(super) fn back(&self, number: u32) -> impl Iterator<Item = (&Piece, u32, usize)> {
        let node = |number: u32| (number != Self::EMPTY).then(|| self.node(number));
        std::iter::successors(node(number), move |last| node(last.before))
            .map(|last| (&last.piece, last.before, self.node(last.before).content.length))
    }
}
