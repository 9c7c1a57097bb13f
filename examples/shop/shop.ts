import { defineSystem } from 'firedrill/node';

export const shopWith = (bank: string) =>
  defineSystem({
    name: 'shop',
    services: { bank: new URL(bank, import.meta.url) },
    clients: { alice: new URL('./alice.ts', import.meta.url) },
    atEnd({ logs, durable, fail }) {
      const charges = durable('bank', 'charges.log').split('\n');
      for (const order of logs('alice')) {
        const times = charges.filter((each) => each === order).length;
        if (times !== 1) fail(times === 0 ? 'paid but not charged' : 'charged twice', { order });
      }
    },
  });
