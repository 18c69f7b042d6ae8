-- The tables and transactions of TpccState.java. Its two index maps are indexes here, and views let the check read them.
-- Each transaction writes its most contended row first, so that it has done little when it must retry.
-- A read locks a whole page of an index, so sparse pages keep the districts apart, and their old orders from the new ones.
CREATE TABLE taxes (w int, d int, rate int, PRIMARY KEY (w, d));
CREATE TABLE sales (w int, d int, cents bigint, PRIMARY KEY (w, d)) WITH (fillfactor = 10);
CREATE TABLE next_orders (w int, d int, o int, PRIMARY KEY (w, d)) WITH (fillfactor = 10);
CREATE TABLE customers (
    w int, d int, c int, name int, discount int, bad_credit boolean, balance bigint, paid bigint, payments int, deliveries int, data text,
    PRIMARY KEY (w, d, c)
) WITH (fillfactor = 70);
CREATE INDEX ON customers (w, d, name, c);
CREATE VIEW by_name AS SELECT w, d, name, c, true AS present FROM customers;
CREATE TABLE history (id bigint, w int, d int, customer_w int, customer_d int, c int, cents bigint);
CREATE TABLE orders (
    w int, d int, o int, c int, millis bigint, carrier int, line_count int, PRIMARY KEY (w, d, o) WITH (fillfactor = 10)
) WITH (fillfactor = 70);
CREATE INDEX ON orders (w, d, c, o);
CREATE VIEW by_customer AS SELECT w, d, c, o, true AS present FROM orders;
CREATE TABLE new_orders (w int, d int, o int, present boolean, PRIMARY KEY (w, d, o) WITH (fillfactor = 10));
CREATE TABLE lines (
    w int, d int, o int, line int, item int, supplier int, quantity int, cents bigint, delivered_millis bigint, info text,
    PRIMARY KEY (w, d, o, line)
) WITH (fillfactor = 70);
CREATE TABLE items (item int PRIMARY KEY, cents bigint, name text, data text);
CREATE TABLE stock (
    w int, item int, quantity int, sold int, order_count int, remote_count int, infos text, data text, PRIMARY KEY (w, item)
) WITH (fillfactor = 70);

CREATE FUNCTION middle_namesake(_w int, _d int, _name int) RETURNS int LANGUAGE plpgsql STABLE AS $$
DECLARE
    _all int[] := ARRAY(SELECT c FROM customers WHERE w = _w AND d = _d AND name = _name ORDER BY c);
BEGIN
    RETURN _all[(cardinality(_all) + 1) / 2];
END $$;

CREATE FUNCTION new_order(_w int, _d int, _c int, _millis bigint, _items int[], _suppliers int[], _quantities int[])
RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    _count int := cardinality(_items);
    _prices bigint[] := ARRAY(SELECT (SELECT cents FROM items WHERE item = wanted) FROM unnest(_items) wanted);
    _infos text[];
    _info text;
    _o int;
    _total bigint := 0;
BEGIN
    IF array_position(_prices, NULL) IS NOT NULL THEN
        RETURN -1;
    END IF;
    UPDATE next_orders SET o = o + 1 WHERE w = _w AND d = _d RETURNING o - 1 INTO _o;
    FOR i IN 1 .. _count LOOP
        UPDATE stock SET
            quantity = quantity - _quantities[i] + CASE WHEN quantity - _quantities[i] < 10 THEN 91 ELSE 0 END,
            sold = sold + _quantities[i],
            order_count = order_count + 1,
            remote_count = remote_count + (w <> _w)::int
        WHERE w = _suppliers[i] AND item = _items[i]
        RETURNING substr(infos, _d * 24 - 23, 24) INTO _info;
        _infos[i] := _info;
        _total := _total + _prices[i] * _quantities[i];
    END LOOP;
    INSERT INTO orders VALUES (_w, _d, _o, _c, _millis, 0, _count);
    INSERT INTO new_orders VALUES (_w, _d, _o, true);
    INSERT INTO lines
    SELECT _w, _d, _o, i, _items[i], _suppliers[i], _quantities[i], _prices[i] * _quantities[i], 0, _infos[i] FROM generate_series(1, _count) i;
    RETURN _total
        * (SELECT 10000 - discount FROM customers WHERE w = _w AND d = _d AND c = _c)
        * (SELECT 10000 + sum(rate) FROM taxes WHERE w = _w AND d IN (0, _d)) / 100000000;
END $$;

CREATE FUNCTION payment(_w int, _d int, _customer_w int, _customer_d int, _by_name boolean, _c int, _cents bigint, _id bigint)
RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    _balance bigint;
BEGIN
    UPDATE sales SET cents = cents + _cents WHERE w = _w AND d IN (0, _d);
    IF _by_name THEN
        _c := middle_namesake(_customer_w, _customer_d, _c);
    END IF;
    UPDATE customers SET
        balance = balance - _cents,
        paid = paid + _cents,
        payments = payments + 1,
        data = CASE WHEN bad_credit THEN left(_cents || ' ' || data, 500) ELSE data END
    WHERE w = _customer_w AND d = _customer_d AND c = _c
    RETURNING balance INTO _balance;
    INSERT INTO history VALUES (_id, _w, _d, _customer_w, _customer_d, _c, _cents);
    RETURN _balance;
END $$;

CREATE FUNCTION order_status(_w int, _d int, _by_name boolean, _c int) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
DECLARE
    _o int;
    _carrier int;
BEGIN
    IF _by_name THEN
        _c := middle_namesake(_w, _d, _c);
    END IF;
    SELECT o, carrier INTO _o, _carrier FROM orders WHERE w = _w AND d = _d AND c = _c ORDER BY o DESC LIMIT 1;
    RETURN (SELECT balance FROM customers WHERE w = _w AND d = _d AND c = _c)
        + coalesce(_carrier + (SELECT sum(cents) FROM lines WHERE w = _w AND d = _d AND o = _o), 0);
END $$;

CREATE FUNCTION delivery(_w int, _carrier int, _millis bigint) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    _delivered int := 0;
    _o int;
    _c int;
BEGIN
    FOR _d IN 1 .. 10 LOOP
        DELETE FROM new_orders WHERE w = _w AND d = _d AND o = (SELECT min(o) FROM new_orders WHERE w = _w AND d = _d) RETURNING o INTO _o;
        CONTINUE WHEN NOT found;
        UPDATE orders SET carrier = _carrier WHERE w = _w AND d = _d AND o = _o RETURNING c INTO _c;
        WITH delivered AS (UPDATE lines SET delivered_millis = _millis WHERE w = _w AND d = _d AND o = _o RETURNING cents)
        UPDATE customers SET balance = balance + (SELECT sum(cents) FROM delivered), deliveries = deliveries + 1
        WHERE w = _w AND d = _d AND c = _c;
        _delivered := _delivered + 1;
    END LOOP;
    RETURN _delivered;
END $$;

CREATE FUNCTION stock_level(_w int, _d int, _threshold int) RETURNS bigint LANGUAGE plpgsql STABLE AS $$
DECLARE
    _next int := (SELECT o FROM next_orders WHERE w = _w AND d = _d);
BEGIN
    RETURN (
        SELECT count(*) FROM stock
        WHERE w = _w AND quantity < _threshold
            AND item = ANY (ARRAY(SELECT item FROM lines WHERE w = _w AND d = _d AND o >= _next - 20 AND o < _next)));
END $$;
