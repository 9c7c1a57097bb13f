CREATE TABLE users (
  id serial PRIMARY KEY,
  email text NOT NULL UNIQUE,
  token text NOT NULL UNIQUE
);

CREATE TABLE concerts (
  id serial PRIMARY KEY,
  title text NOT NULL,
  seats_left integer NOT NULL
);

CREATE TABLE bookings (
  id serial PRIMARY KEY,
  user_id integer NOT NULL REFERENCES users,
  concert_id integer NOT NULL REFERENCES concerts,
  seats integer NOT NULL
);
