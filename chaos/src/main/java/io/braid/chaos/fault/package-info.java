/** What is broken when: the schedule that a seed gives, and who carries it out. Read {@link io.braid.chaos.fault.Schedule} first. */
package io.braid.chaos.fault;
