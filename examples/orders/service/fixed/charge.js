// Every attempt for one order has the same idempotency key.
export function charge(stripe, order, cents) {
  return stripe.paymentIntents.create(
    { amount: cents, currency: 'usd', confirm: true, description: order },
    { idempotencyKey: `order-${order}` },
  );
}
