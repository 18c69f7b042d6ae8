-- A read locks a whole page of the index, so sparse pages keep the tenants apart.
CREATE TABLE entries (
    tenant int, position bigint, amount int, total bigint, content text, PRIMARY KEY (tenant, position) WITH (fillfactor = 20)
);
