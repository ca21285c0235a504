use super::*;
use highwater_base::dice::Dice;
use std::collections::BTreeSet;

fn random(dice: &mut Dice) -> u64 {
    let word = |dice: &mut Dice| u64::from(dice.below(u32::MAX));
    word(dice) << 32 | word(dice)
}

fn all(table: &Table) -> Vec<Fingerprint> {
    (0..PARTS).flat_map(|segment| table.sorted_of(segment)).collect()
}

#[test]
fn a_table_behaves_like_a_set() {
    for bits in [48, 55, 64, 65, 96, 128] {
        let mut dice = Dice::new(1, 0);
        let mut table = Table::new(bits);
        let mut set = BTreeSet::new();
        for number in 0..30_000 {
            // Some come twice, some have neighbours, and some share their high word.
            let high = match number % 4 {
                0 => u64::from(dice.below(5)) << 16,
                1 => u64::MAX - (u64::from(dice.below(5)) << 16),
                2 => u64::from(dice.below(20_000)) << 49,
                _ => random(&mut dice),
            };
            let low = u64::from(dice.below(3)) << 62 | u64::from(dice.below(2));
            let fingerprint = Fingerprint::from_words(high, low, bits);
            assert_eq!(table.lacking(&[fingerprint]).is_empty(), set.contains(&fingerprint));
            assert_eq!(table.insert(fingerprint), set.insert(fingerprint));
            assert_eq!(table.lacking(&[fingerprint]), []);
        }
        assert!(set.len() > 8_000, "{}", set.len());
        assert_eq!(table.len(), set.len());
        assert_eq!(table.lacking(&set.iter().copied().collect::<Vec<_>>()), []);
        assert!(all(&table).into_iter().eq(set), "sorted");
    }
}

#[test]
fn inserting_many_returns_each_new_fingerprint_once() {
    let mut dice = Dice::new(2, 0);
    let mut table = Table::new(64);
    let mut known = BTreeSet::new();
    for round in 0..20 {
        let draw = |dice: &mut Dice| (random(dice) % 5_000).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        let items: Vec<_> = (0..3_000)
            .map(|number| (number, Fingerprint::from_words(draw(&mut dice), 0, 64)))
            .collect();
        let lists: Vec<Vec<_>> = (0..PARTS)
            .map(|part| {
                let is_there = |item: &&(usize, Fingerprint)| item.1.part(PART_BITS) == part;
                items.iter().filter(is_there).copied().collect()
            })
            .collect();
        let fingerprints = lists.iter().map(|list| list.iter().map(|item| item.1).collect());
        let are_new = table.insert_in_order(&fingerprints.collect::<Vec<_>>()).concat();
        let answered = lists.concat().into_iter().zip(are_new);
        let mut new: Vec<_> =
            answered.filter_map(|(item, is_new)| is_new.then_some(item)).collect();
        new.sort_unstable();
        let expected = items.into_iter().filter(|item| known.insert(item.1));
        assert!(new.into_iter().eq(expected), "round {round}");
    }
    assert!(all(&table).into_iter().eq(known));
}

/// With 10^6 states and 64 bits, 4 bits select the segment and 16 select the home slot. The other 44 bits, plus 6 for
/// the distance from home, are stored in 7 bytes.
#[test]
fn a_state_takes_few_bytes() {
    let mut dice = Dice::new(3, 0);
    for (bits, bytes) in [(48, 5), (64, 7), (128, 15)] {
        let mut table = Table::new(bits);
        for _ in 0..100_000 {
            let expected = table.bytes_with(10);
            for _ in 0..10 {
                table.insert(Fingerprint::from_words(random(&mut dice), random(&mut dice), bits));
            }
            assert!(table.bytes() <= expected);
        }
        assert!((0.62..=0.875).contains(&table.load()), "{}", table.load());
        let expected = f64::from(bytes) * table.len() as f64 / table.load();
        assert!((table.bytes() as f64 / expected - 1.0).abs() < 0.01, "{bits}: {}", table.bytes());
    }
}

/// Halfway, the table is split as a large one is.
#[test]
fn the_first_of_equal_fingerprints_is_new_on_any_number_of_threads() {
    for (threads, bits) in [(1, 48), (3, 64), (70, 80), (70, 128)] {
        let pool = rayon::ThreadPoolBuilder::new().num_threads(threads).build().unwrap();
        let mut dice = Dice::new(4, 0);
        let mut table = Table::new(bits);
        let mut known = BTreeSet::new();
        for length in [0, 5, 900, 20_000, 1, 20_000, 40] {
            if length == 1 {
                table.refine();
            }
            let mut draw = || {
                let word = u64::from(dice.below(150_000)).wrapping_mul(0x9e37_79b9_7f4a_7c15);
                Fingerprint::from_words(word, word, bits)
            };
            let lists = [(); 5].map(|()| (0..length).map(|_| draw()).collect::<Vec<_>>());
            let expected: Vec<_> = lists.iter().flatten().map(|one| known.insert(*one)).collect();
            assert_eq!(pool.install(|| table.insert_in_order(&lists)).concat(), expected);
        }
        let known: Vec<_> = known.into_iter().collect();
        assert_eq!(all(&table), known);
        let mut marks: Vec<_> = (0..PARTS).map(|part| table.no_marks(part)).collect();
        for one in known.iter().step_by(2) {
            table.mark(&[*one], &mut marks[one.part(PART_BITS)]);
        }
        let expected: Vec<_> = (0..known.len()).map(|place| place % 2 == 0).collect();
        assert_eq!(table.are_marked(&known, &marks), expected);
        assert!(table.sorted_without(&marks).eq(known.into_iter().skip(1).step_by(2)));
    }
}
