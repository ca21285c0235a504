//! The order of appended values that reads reveal.

use super::transaction::{Fate, Step, Transactions};
use crate::object::Table;

/// The order of the values of one list.
#[derive(Default, Debug)]
pub(super) struct Order {
    /// The longest read. If reads disagree, only the part before their first difference.
    pub(super) values: Vec<u32>,
    /// The position of each of these values.
    pub(super) places: Table<u32, u32>,
    /// Two transactions whose reads cannot have the same order, if there are any.
    pub(super) split: Option<(u32, u32)>,
    /// Transactions with an unread value, and this value. Unread values follow all others.
    pub(super) unseen: Vec<(u32, u32)>,
}

/// The order of each list.
pub(super) struct Orders(pub(super) Vec<Order>);

/// The longest read of a list: its transaction, and its values.
type Longest<'t> = (u32, &'t [u32]);

impl Orders {
    pub(super) fn of(transactions: &Transactions) -> Self {
        let mut longest: Vec<Longest<'_>> = vec![(0, &[]); transactions.lists.len()];
        for (number, list, values) in reads(transactions) {
            if values.len() > longest[list as usize].1.len() {
                longest[list as usize] = (number, values);
            }
        }
        let mut orders: Vec<Order> = longest
            .iter()
            .map(|(_, values)| Order { values: values.to_vec(), ..Order::default() })
            .collect();
        for (number, list, values) in reads(transactions) {
            let order = &mut orders[list as usize];
            let (first, longest) = longest[list as usize];
            let same = longest.iter().zip(values).take_while(|(one, other)| one == other).count();
            if same < values.len() {
                order.split.get_or_insert((first, number));
                order.values.truncate(same);
            }
        }
        for order in &mut orders {
            order.places = order.values.iter().copied().zip(0..).collect();
        }
        let mut orders = Self(orders);
        orders.find_unseen(transactions);
        orders
    }

    /// Finds committed values that no read contains.
    fn find_unseen(&mut self, transactions: &Transactions) {
        let is_seen = |step: &Step| match *step {
            Step::Append { list, value } => self.0[list as usize].places.contains_key(&value),
            Step::Read { .. } => false,
        };
        // A transaction with unknown outcome has committed if a read contains one of its values.
        let is_there: Vec<bool> = transactions
            .all
            .iter()
            .map(|it| match it.fate {
                Fate::Committed => true,
                Fate::Aborted => false,
                Fate::Unknown => it.steps.iter().any(is_seen),
            })
            .collect();
        for (transaction, number) in transactions.all.iter().zip(0..) {
            for step in &transaction.steps {
                if let Step::Append { list, value } = *step
                    && is_there[number as usize]
                    && let order = &mut self.0[list as usize]
                    && order.split.is_none()
                    && !order.places.contains_key(&value)
                    && order.unseen.last().is_none_or(|(before, _)| *before != number)
                {
                    order.unseen.push((number, value));
                }
            }
        }
    }
}

/// All reads: the transaction, the list, and the values.
pub(super) fn reads(transactions: &Transactions) -> impl Iterator<Item = (u32, u32, &[u32])> {
    transactions.all.iter().zip(0..).flat_map(|(transaction, number)| {
        transaction.steps.iter().filter_map(move |step| match step {
            Step::Read { list, values } => Some((number, *list, &**values)),
            Step::Append { .. } => None,
        })
    })
}
