CREATE TABLE entries (tenant int, position bigint, amount int, total bigint, content text, PRIMARY KEY (tenant, position));
