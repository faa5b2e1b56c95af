package io.braid.broker.mqtt;

import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import java.util.Optional;

/** The reason codes of MQTT 5 with which the broker rejects something. */
enum Reason {
    UNSPECIFIED(0x80),
    MALFORMED(0x81),
    PROTOCOL_ERROR(0x82),
    NOT_ACCEPTED(0x83),
    UNSUPPORTED_VERSION(0x84),
    INVALID_CLIENT_ID(0x85),
    BAD_CREDENTIALS(0x86),
    NOT_AUTHORIZED(0x87),
    /** Also stands for every failure that a retry can overcome. */
    BUSY(0x89),
    SHUTTING_DOWN(0x8B),
    BAD_AUTHENTICATION_METHOD(0x8C),
    KEEP_ALIVE_TIMEOUT(0x8D),
    TAKEN_OVER(0x8E),
    INVALID_FILTER(0x8F),
    INVALID_NAME(0x90),
    RECEIVE_MAXIMUM_EXCEEDED(0x93),
    INVALID_ALIAS(0x94),
    PACKET_TOO_LARGE(0x95),
    QUOTA_EXCEEDED(0x97),
    INVALID_PAYLOAD(0x99);

    final int code;

    Reason(int code) {
        this.code = code;
    }

    Rejection because(String message) {
        return new Rejection(this, message);
    }

    /** Returns the code for a CONNACK, or empty if the version has none for this reason. */
    Optional<MqttConnectReturnCode> inConnAck(boolean version5) {
        int old = switch (this) {
            case UNSUPPORTED_VERSION -> 1;
            case INVALID_CLIENT_ID -> 2;
            case BUSY, SHUTTING_DOWN, TAKEN_OVER, QUOTA_EXCEEDED, UNSPECIFIED, NOT_ACCEPTED -> 3;
            case BAD_CREDENTIALS -> 4;
            case NOT_AUTHORIZED, INVALID_NAME -> 5;
            default -> 0;
        };
        int current = this == SHUTTING_DOWN || this == TAKEN_OVER || this == KEEP_ALIVE_TIMEOUT ? BUSY.code : code;
        return Optional.of(version5 ? current : old)
                .filter(value -> value > 0)
                .map(value -> MqttConnectReturnCode.valueOf(value.byteValue()));
    }
}
