package io.braid.chaos.history;

/** A visitor with one method per kind of operation. */
public interface OpVisitor {

    void onSend(Op.Send send);

    void onPoll(Op.Poll poll);

    void onAssign(Op.Assign assign);

    void onCommit(Op.Commit commit);

    void onTransaction(Op.Transaction transaction);

    void onFound(Op.Found found);

    void onEnd(Op.End end);

    void onEvent(Op.Event event);

    void onNote(Op.Note note);
}
