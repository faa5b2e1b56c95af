/**
 * Devices that speak MQTT over the simulated network, and the checks of their messages. Read {@code MqttWorkload} first. Each device has
 * one thread.
 */
package io.braid.simulation.mqtt;
