//! Swarm testing (Groce and others, ISSTA 2012): sequences without some kinds of operations reach states that a uniform
//! mix hardly ever does.

use highwater_base::dice::Dice;

/// Draws a sequence's own weights: omits each kind with probability 1/`left_out`, else multiplies its weight by up to
/// four.
#[inline]
pub fn swarm(weights: &mut [u32], left_out: u32, dice: &mut Dice) {
    for weight in weights {
        *weight *= if dice.chance(1, left_out) { 0 } else { dice.pick(&[1, 2, 4]) };
    }
}
