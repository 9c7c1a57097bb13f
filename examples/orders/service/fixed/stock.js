// The row stays locked from the read to the commit.
export async function takeFromStock(db, product) {
  const { rows } = await db.query('SELECT stock FROM products WHERE id = $1 FOR NO KEY UPDATE', [product]);
  await db.query('UPDATE products SET stock = $2 WHERE id = $1', [product, rows[0].stock - 1]);
}
