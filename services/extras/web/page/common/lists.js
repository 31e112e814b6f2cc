// Groups and pairs of the items of a list.

/**
 * Like Map.groupBy, which browsers have had only since 2024.
 * @template Item
 * @template Key
 * @param {Iterable<Item>} items
 * @param {(item: Item) => Key} keyOf
 * @returns {Map<Key, Item[]>}
 */
export function groupBy(items, keyOf) {
  const groups = new Map();
  for (const item of items) {
    const key = keyOf(item);
    if (groups.has(key)) groups.get(key).push(item);
    else groups.set(key, [item]);
  }
  return groups;
}

/**
 * Return each item with the next one: [a, b, c] gives [[a, b], [b, c]].
 * @template Item
 * @param {Item[]} list
 * @returns {[Item, Item][]}
 */
export const pairs = (list) => list.slice(1).map((item, i) => [list[i], item]);
