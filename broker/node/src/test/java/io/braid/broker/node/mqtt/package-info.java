/** Tests of the MQTT listener over real sockets. {@code Device} is the client that most of them use. */
package io.braid.broker.node.mqtt;
