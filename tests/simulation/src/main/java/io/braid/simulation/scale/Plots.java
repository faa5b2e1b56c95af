package io.braid.simulation.scale;

import io.braid.perf.plot.Plot;
import io.braid.perf.plot.PlotFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Plots series on log-log axes as SVG and PNG. Works without a display. */
final class Plots {

    private final Path directory;
    private final List<String> names = new ArrayList<>();

    Plots(Path directory) {
        this.directory = directory;
    }

    /** One field of some result lines. Points with a zero coordinate are omitted, because the axes are logarithmic. */
    record Curve(String name, ResultLines lines, String field) {}

    /** Returns the file names of the plots in drawing order, without extensions. */
    List<String> names() {
        return names;
    }

    /** Plots the curves over the series that varies {@code dimension}. */
    void draw(String name, String title, String dimension, String yTitle, Curve... curves) throws IOException {
        List<Plot.Series> series = new ArrayList<>();
        for (Curve curve : curves) {
            List<Plot.Point> points = curve.lines().where("series", dimension).all().stream()
                    .map(line -> new Plot.Point(
                            ResultLines.number(line, dimension), ResultLines.number(line, curve.field())))
                    .filter(point -> point.x() > 0 && point.y() > 0)
                    .toList();
            if (!points.isEmpty()) {
                series.add(new Plot.Series(curve.name(), series.size(), Plot.Line.SOLID, points));
            }
        }
        if (!series.isEmpty()) {
            names.add(name);
            PlotFiles.write(
                    new Plot(name, title, new Plot.Axis(dimension, true), new Plot.Axis(yTitle, true), series),
                    directory);
        }
    }
}
