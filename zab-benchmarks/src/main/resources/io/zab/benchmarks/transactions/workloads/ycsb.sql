-- The free space lets an update stay in its page, so that it does not touch the index.
CREATE TABLE users (
    key text PRIMARY KEY, f0 text, f1 text, f2 text, f3 text, f4 text, f5 text, f6 text, f7 text, f8 text, f9 text
) WITH (fillfactor = 70);
