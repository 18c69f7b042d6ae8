-- The transactions of SmallBank.java. All take the customer, the receiver and the amount.
-- They lock savings before checking accounts, and those in the order of their ids, so they cannot deadlock.
CREATE TABLE names (id int PRIMARY KEY, name text);
CREATE TABLE savings (id int PRIMARY KEY, cents bigint) WITH (fillfactor = 70);
CREATE TABLE checking (id int PRIMARY KEY, cents bigint) WITH (fillfactor = 70);

CREATE FUNCTION balance(customer int, receiver int, amount bigint) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce((
        SELECT s.cents + c.cents FROM names n, savings s, checking c WHERE n.id = customer AND s.id = customer AND c.id = customer), 0);
END $$;

CREATE FUNCTION deposit_checking(customer int, receiver int, amount bigint) RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
    UPDATE checking SET cents = cents + amount WHERE id = customer AND EXISTS (SELECT FROM names WHERE id = customer);
    RETURN CASE WHEN found THEN amount ELSE 0 END;
END $$;

CREATE FUNCTION transact_savings(customer int, receiver int, amount bigint) RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
    UPDATE savings SET cents = cents + amount
    WHERE id = customer AND cents + amount >= 0 AND EXISTS (SELECT FROM names WHERE id = customer);
    RETURN CASE WHEN found THEN amount ELSE 0 END;
END $$;

CREATE FUNCTION write_check(customer int, receiver int, amount bigint) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    total bigint;
BEGIN
    SELECT s.cents + c.cents INTO total FROM names n, savings s, checking c WHERE n.id = customer AND s.id = customer AND c.id = customer;
    IF NOT found THEN
        RETURN 0;
    ELSIF total < amount THEN
        amount := amount + 100;
    END IF;
    UPDATE checking SET cents = cents - amount WHERE id = customer;
    RETURN -amount;
END $$;

CREATE FUNCTION amalgamate(customer int, receiver int, amount bigint) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    saved bigint;
    held bigint;
BEGIN
    SELECT s.cents, c.cents INTO saved, held FROM names n, names r, savings s, checking c
    WHERE n.id = customer AND r.id = receiver AND s.id = customer AND c.id = customer;
    IF NOT found THEN
        RETURN 0;
    END IF;
    IF saved <> 0 THEN
        UPDATE savings SET cents = 0 WHERE id = customer;
    END IF;
    IF held <> 0 OR saved <> 0 THEN
        UPDATE checking SET cents = CASE id WHEN customer THEN 0 ELSE cents + saved + held END WHERE id IN (customer, receiver);
    END IF;
    RETURN saved + held;
END $$;

CREATE FUNCTION send_payment(customer int, receiver int, amount bigint) RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
    UPDATE checking SET cents = CASE id WHEN customer THEN cents - amount ELSE cents + amount END
    WHERE id IN (customer, receiver) AND EXISTS (
        SELECT FROM names n, names r, checking c WHERE n.id = customer AND r.id = receiver AND c.id = customer AND c.cents >= amount);
    RETURN CASE WHEN found THEN amount ELSE 0 END;
END $$;
