"""tests/system/test_lesson.py -- runs the sessions of the teacher's tutorial."""

# test: all needs=web guards=run/docs/tutorials/teacher.md,run/cluster

from lesson import give_lesson


def test_the_lesson_is_true():
    """The lesson starts perch-web too."""
    give_lesson()
