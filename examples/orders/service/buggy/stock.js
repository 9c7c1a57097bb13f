// Bug: a transaction does not keep two requests from reading the same stock. Then one of the two updates is lost.
export async function takeFromStock(db, product) {
  const { rows } = await db.query('SELECT stock FROM products WHERE id = $1', [product]);
  await db.query('UPDATE products SET stock = $2 WHERE id = $1', [product, rows[0].stock - 1]);
}
