CREATE TABLE products (
  id text PRIMARY KEY,
  cents int NOT NULL,
  delivered int NOT NULL,
  stock int NOT NULL CHECK (stock >= 0)
);

CREATE TABLE orders (
  id text PRIMARY KEY,
  product text NOT NULL REFERENCES products DEFERRABLE INITIALLY DEFERRED,
  payment text,
  placed_at timestamptz NOT NULL DEFAULT now()
);

INSERT INTO products VALUES ('mug', 1200, 10000, 10000);
