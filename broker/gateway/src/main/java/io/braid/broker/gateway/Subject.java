package io.braid.broker.gateway;

/** Something whose changes take effect in the order in which a client asks for them: a partition, a group's offsets, a transactional id. */
record Subject(Place place, Row.Key key) {}
