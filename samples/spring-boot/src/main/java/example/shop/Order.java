package example.shop;

import java.time.Instant;
import java.util.UUID;

record Order(UUID id, int items, Instant placed) {}
