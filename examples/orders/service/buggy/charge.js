// Bug: the SDK's own idempotency key covers only the SDK's retries. When the job runs again, the card is charged again.
export function charge(stripe, order, cents) {
  return stripe.paymentIntents.create({ amount: cents, currency: 'usd', confirm: true, description: order });
}
