//! Accounts for the appends of committed transactions.

use super::order::reads;
use super::transaction::{Fate, List, Transactions};
use crate::report::shortened;
use crate::values::shown;
use highwater_base::account::Account;

/// The account of all lists. Only a level that respects real time (`is_strict`) obliges a read to return an append.
pub(super) fn of(transactions: &Transactions, is_strict: bool) -> Account {
    let Transactions { all, lists, .. } = transactions;
    let mut is_seen: Vec<_> = lists.iter().map(|list| vec![false; list.values.len()]).collect();
    // For each list: the call and the result of its last read.
    let mut last: Vec<Option<(usize, &[u32])>> = vec![None; lists.len()];
    for (reader, list, values) in reads(transactions) {
        for value in values {
            is_seen[list as usize][*value as usize] = true;
        }
        let (called, last) = (all[reader as usize].called, &mut last[list as usize]);
        if is_strict && last.is_none_or(|(before, _)| before <= called) {
            *last = Some((called, values));
        }
    }
    let why = if is_strict {
        "no read of their list began after them"
    } else {
        "no read has them, which this level allows"
    };
    let mut account = Account::default();
    for ((list, is_seen), last) in lists.iter().zip(is_seen).zip(last) {
        let (called, values) = last.unzip();
        let mut is_in_last = vec![false; is_seen.len()];
        values.into_iter().flatten().for_each(|value| is_in_last[*value as usize] = true);
        for (value, append) in list.appends.iter().enumerate() {
            match append.map(|append| &all[append.transaction as usize]) {
                Some(writer) if writer.fate != Fate::Committed => {}
                Some(writer) if writer.returned < called && !is_in_last[value] => account.lost += 1,
                Some(_) if is_seen[value] => account.seen += 1,
                Some(writer) => account.skip_one(why, || {
                    let (value, line) = (shortened(&shown(&list.values[value])), writer.lines.1);
                    format!("{value} in list {} (line {line})", list.name)
                }),
                None => {}
            }
        }
    }
    account
}

/// Whether a read could have returned an acknowledged append: it reads the same list, and did not end before its call.
pub(super) fn is_read_again(transactions: &Transactions) -> bool {
    let Transactions { all, lists, .. } = transactions;
    let first_call = |list: &List| {
        let writers = list.appends.iter().flatten().map(|it| &all[it.transaction as usize]);
        writers.filter(|it| it.fate == Fate::Committed).map(|it| it.called).min()
    };
    let first: Vec<_> = lists.iter().map(first_call).collect();
    reads(transactions).any(|(reader, list, _)| {
        first[list as usize].is_some_and(|first| Some(first) <= all[reader as usize].returned)
    })
}
