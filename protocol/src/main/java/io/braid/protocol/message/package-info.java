/**
 * The building blocks of Braid's own messages. Each message extends {@link io.braid.protocol.message.VendorMessage}.
 * Messages between clients and brokers are in {@link io.braid.protocol.watch} and {@link io.braid.protocol.page}; the
 * others are in the modules that use them. Metadata records use the same {@link io.braid.protocol.message.ByteWriter}.
 * Objects are owned by one thread at a time.
 *
 * <p>The build generates most messages from the schemas in each module's src/main/messages.
 */
package io.braid.protocol.message;
