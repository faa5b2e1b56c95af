/** TCP on a faulty network, behind the NIO interfaces that Netty and kafka-clients use. */
package io.braid.simulation.net;
