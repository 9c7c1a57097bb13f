/** No write is due unless every set of nodes that may be the voters has a healthy majority. */
import { expect, it } from 'vitest';
import { Membership } from '../../src/replicated/members/membership.ts';

it.each(['ok', 'unknown'])(
  'a node may vote after an unanswered addition, if its removal has ended as %s',
  (removal) => {
    const [first, second] = [
      { name: 'n1', id: 0 },
      { name: 'n2', id: 1 },
    ];
    const members = new Membership([first, second], {}, false);
    const act = (name, outcome) => {
      members.onActionBegin(name, second);
      members.onLists(['n1'], []);
      members.onActionEnd(name, second, outcome);
    };
    act('remove', removal);
    expect(members.electorates).toEqual([[first]]);
    act('add', 'unknown');
    expect(members.electorates).toEqual([[first], [first, second]]);
  },
);
